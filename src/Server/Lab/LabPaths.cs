using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Orchestrator.Server.Lab;

/// <summary>The paths of a lab's files, and the name of its cgroup.</summary>
/// <param name="Root">The folder that holds all labs.</param>
internal sealed partial record LabPaths(string Root, string Name)
{
    internal const string DefaultRoot = "/var/lib/orch-lab";
    internal const string DefaultName = "lab";

    /// <summary>The name of the network between the hosts. <c>lab exec</c> accepts it like a host.</summary>
    internal const string Switch = "switch";

    /// <summary>The maximum length of a socket's path in bytes: unix(7), sun_path without its final zero.</summary>
    private const int MaxSocketPathLength = 107;

    internal string Folder => Path.Combine(Root, Name);

    internal string StateFile => Path.Combine(Folder, "lab.json");

    /// <summary>Held by the command that changes the lab. It is not in the lab's folder, because <c>lab down</c> deletes that.</summary>
    internal string LockFile => Path.Combine(Root, $".{Name}.lock");

    /// <summary>The parent of all hosts' cgroups. The digits distinguish labs with the same name in different roots.</summary>
    internal string Cgroup => $"/orch-lab-{Name}-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Folder)))[..6]}";

    internal string HostFolder(string host) => Path.Combine(Folder, "hosts", host);

    internal string Data(string host) => Path.Combine(HostFolder(host), "data");

    internal string Disk(string host) => Path.Combine(HostFolder(host), "disk.img");

    /// <summary>The socket through which this machine reaches the host's daemon.</summary>
    internal string Socket(string host) => Path.Combine(HostFolder(host), "orch.sock");

    internal string Log(string host) => Path.Combine(HostFolder(host), "daemon.log");

    /// <summary>All problems of the name and the root.</summary>
    internal IEnumerable<string> Check(int hosts)
    {
        if (!NameWords().IsMatch(Name))
            yield return $"--name '{Name}' must have 1 to 20 characters from a-z, 0-9 and '-', and begin with a letter";
        if (!Path.IsPathRooted(Root))
            yield return $"--root '{Root}' must be an absolute path";
        else if (Encoding.UTF8.GetByteCount(Socket($"host{hosts}")) > MaxSocketPathLength)
            yield return $"--root '{Root}' is too long: the hosts' sockets are below it, and a socket's path can have at most {MaxSocketPathLength} bytes";
    }

    [GeneratedRegex(@"^[a-z][a-z0-9-]{0,19}\z", RegexOptions.CultureInvariant)]
    private static partial Regex NameWords();
}
