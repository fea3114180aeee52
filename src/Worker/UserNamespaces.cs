using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Worker;

/// <summary>
/// Keeps one user namespace for each id mapping, pinned to a path so that the daemon and the shim use the same one. The user namespace in
/// which a container runs must also own its other namespaces, above all the network. A multi-threaded process can neither create nor enter
/// a user namespace, so short-lived child processes do it.
/// </summary>
internal static class UserNamespaces
{
    private const ulong NewUser = 0x10000000;
    private const ulong NewNetwork = 0x40000000;
    private const ulong ShareFiles = 0x400;
    private const int AtCwd = -100;

    // Two containers that start at the same time may both need a mapping that has no namespace yet.
    private static readonly Lock Gate = new();

    /// <summary>
    /// Returns the path of the namespace with this mapping below the directory. Creates the namespace if it does not exist.
    /// </summary>
    internal static string Ensure(string directory, ImmutableArray<OciIdMapping> uids, ImmutableArray<OciIdMapping> gids)
    {
        lock (Gate)
            return EnsureLocked(directory, uids, gids);
    }

    private static string EnsureLocked(string directory, ImmutableArray<OciIdMapping> uids, ImmutableArray<OciIdMapping> gids)
    {
        var name = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{IdMap.Text(uids)}/{IdMap.Text(gids)}")).AsSpan(0, 8));
        var path = Path.Combine(directory, name);
        if (Namespaces.PinnedBelow(directory).Contains(path))
            return path;
        Directory.CreateDirectory(directory);
        using var made = UserNamespace.Make(uids, gids);
        Namespaces.Pin(made, path);
        return path;
    }

    /// <summary>A new network namespace that belongs to the user namespace at the path.</summary>
    internal static SafeFileHandle MakeNetwork(string userPath)
    {
        using var user = KernelFile.Open(userPath, KernelFile.ReadOnly);
        ImmutableArray<LaunchStep> steps =
        [
            new($"enter user namespace {userPath}", SystemCall.setns, SyscallArgument.File("user"), (long)NewUser),
            new("make a network namespace", SystemCall.unshare, (long)NewNetwork),
            // CLONE_FILES shares the descriptor table, so the descriptor that the child opens is also ours.
            new("open the network namespace", SystemCall.openat, AtCwd, "/proc/self/ns/net", KernelFile.ReadOnly
                | KernelFile.CloseOnExec, 0) { Keep = "net" },
            new("end", SystemCall.exit_group, 0),
        ];
        using var program = new LaunchProgram(steps, Files("user", user));
        try
        {
            var child = program.Run(ShareFiles, cgroup: null);
            using (child.PidFd)
                PidFd.Wait(child.PidFd);
            return new SafeFileHandle((nint)program.Kept("net"), ownsHandle: true);
        }
        catch (LaunchFailedException failed)
        {
            throw new LinuxException(failed.Step.Name, failed.Errno);
        }
    }

    private static Dictionary<string, int> Files(string name, SafeFileHandle file) =>
        new(StringComparer.Ordinal) { [name] = (int)file.DangerousGetHandle() };
}
