using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Runtime.Launch;
using Orchestrator.Worker.Engine.Containers.AppArmor;
using Orchestrator.Worker.Network.Firewalls;
using Orchestrator.Worker.Volumes.SharedFolders;

namespace Orchestrator.Daemon.Diagnosis;

/// <summary>
/// Probes the kernel features of a host by trying them. The kernel's lists would mislead: they lack every module that is loaded at its
/// first use.
/// </summary>
public static class HostProber
{
    public static async Task<HostProbe> ReadAsync(string dataRoot)
    {
        var layout = CgroupLayout.Discover();
        var legacy = layout.Legacy.SelectMany(h => h.Controllers).ToList();
        var (root, capabilities) = (Environment.IsPrivilegedProcess, CurrentProcess.PermittedCapabilities());
        var trials = HostFindings.IsPrivileged(root, capabilities)
            ? await RunTrialsAsync(dataRoot, layout)
            : ImmutableSortedDictionary<Trial, string?>.Empty;
        return new HostProbe
        {
            Root = root,
            Kernel = Environment.OSVersion.Version,
            Trials = trials,
            Controllers = [.. legacy, .. layout.UnifiedControllers],
            CgroupVersion = legacy.Count == 0 ? "2" : layout.Unified is null ? "1" : "hybrid",
            SwapAccounting = layout.SwapAccounting || layout.UnifiedControllers.Contains("memory"),
            Capabilities = capabilities,
            Selinux = SecurityModules.SelinuxMode(),
            Blocked = trials.TryGetValue(Trial.Nftables, out var error) && error is null ? CheckFirewall() : [],
            FreeBytes = new DriveInfo(Existing(dataRoot)).AvailableFreeSpace,
            DataRoot = dataRoot,
            InotifyInstances = Number("/proc/sys/fs/inotify/max_user_instances"),
        };
    }

    private static async Task<ImmutableSortedDictionary<Trial, string?>> RunTrialsAsync(string dataRoot, CgroupLayout layout)
    {
        var name = "orch-check-" + RandomNumberGenerator.GetHexString(8, lowercase: true);
        var errors = ImmutableSortedDictionary.CreateBuilder<Trial, string?>();
        errors[Trial.Namespaces] = Try(ProcessTrials.CreateNamespaces);
        errors[Trial.UserNamespaces] = Try(ProcessTrials.CreateUserNamespace) ?? MountTree.FindMappedOverlayProblem();
        errors[Trial.SystemCalls] = Try(ProcessTrials.MakeSystemCalls);
        errors[Trial.Seccomp] = Try(ProcessTrials.LoadFilter);
        errors[Trial.Cgroups] = Try(() => ProcessTrials.JoinCgroup(layout, name));
        errors[Trial.Overlay] = Try(() => OverlayTrial.Run(Existing(dataRoot), isDataRoot: Directory.Exists(dataRoot), name));
        if (SecurityModules.IsAppArmorEnabled())
            errors[Trial.AppArmor] = await AppArmorParser.TryAsync(name);
        if (GlusterFs.IsInstalled)
            errors[Trial.GlusterFs] = (await new GlusterTrial(TimeProvider.System).FindAsync(CancellationToken.None)).Error;
        using var thread = new NamespaceThread("host check");
        foreach (var (trial, run) in NetworkTrials.All)
            errors[trial] = await thread.RunAsync(() => Try(() => NetworkTrials.InNewNamespace(run)));
        return errors.ToImmutable();
    }

    private static ImmutableArray<BlockedTraffic> CheckFirewall()
    {
        using var route = NetlinkSocket.Open(NetlinkFamily.Route);
        using var netfilter = NetlinkSocket.Open(NetlinkFamily.Netfilter);
        return new FirewallCheck(Firewall.Read(netfilter), HostLinks.Read(route)).ForAnyCluster();
    }

    private static string? Try(Action trial)
    {
        try
        {
            trial();
            return null;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException or RuntimeException or LaunchFailedException)
        {
            return refused.Message;
        }
    }

    /// <summary>The nearest parent folder that exists, because the data root may not have been created yet.</summary>
    private static string Existing(string path)
    {
        while (!Directory.Exists(path))
            path = Path.GetDirectoryName(path) ?? "/";
        return path;
    }

    private static long Number(string file) =>
        File.Exists(file) && long.TryParse(File.ReadAllText(file).Trim(), CultureInfo.InvariantCulture, out var number) ? number : 0;
}
