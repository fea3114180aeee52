using System.Net;
using System.Security.Cryptography;
using System.Text;
using Orchestrator.Daemon.Identity;
using Orchestrator.Daemon.Roots;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Agent;

namespace Orchestrator.Daemon.Membership;

/// <summary>Reads the facts that tell this host from a clone of it.</summary>
internal static class HostBoot
{
    private const string KernelIdPath = "/proc/sys/kernel/random/boot_id";

    internal static BootRecord Open(NodeFiles files, IdentityHolder identity, string execRoot) => new(
        identity.Current.NodeId, Path.Combine(files.Identity.Directory, "generation"), ReadId(execRoot),
        () => ReadAddress(identity.Current));

    /// <summary>Hosts in containers share the kernel's id, and an exec root on a disk outlasts a boot. So both count.</summary>
    private static string ReadId(string execRoot)
    {
        var path = Path.Combine(execRoot, RootLayout.BootIdName);
        if (!File.Exists(path))
            AtomicFile.Replace(path, Encoding.ASCII.GetBytes(RandomNumberGenerator.GetHexString(8, lowercase: true)));
        return $"{File.ReadAllText(KernelIdPath).Split('-')[0]}-{File.ReadAllText(path)}";
    }

    /// <summary>The route to the advertised address has that one as its source if the host has it, and else the host's own.</summary>
    private static string ReadAddress(NodeIdentity own) => AddressText.TryRead(own.Address, out var advertised)
        ? ClusterEndpoints.SourceAddressFor(new IPEndPoint(advertised, ClusterEndpoints.DefaultPort))?.ToString() ?? ""
        : "";
}
