using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Runtime.Launch;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>
/// The bind mounts of the API's sockets in running containers. Such a mount holds the file of the daemon that started the container, and
/// no later daemon can listen on that file. So each daemon mounts its own sockets in their place when it starts.
/// </summary>
/// <remarks>
/// Keeping the listening socket open in the shim would not be enough: it would be lost with the shim. Clients would also wait for a daemon
/// that is stopped, instead of being refused.
/// </remarks>
internal sealed class SocketMounts(ContainerHost containers, IReadOnlyList<string> sockets, NodeConditions conditions, ILogger log)
{
    private const long MountNamespace = 0x20000;
    private const int DetachWithoutLinks = 2 | 8;
    private const int AtCwd = -100;
    private const int FromDescriptor = 4;

    /// <summary>Replaces the mounts, and raises a condition for each container in which that fails.</summary>
    /// <returns>The ids of those containers.</returns>
    internal ImmutableArray<string> ReplaceAll()
    {
        var running = containers.Snapshots().Where(c => c.IsRunning && MayHaveSocket(c.Container.HostConfig)).ToList();
        if (running.Count == 0)
            return [];
        var former = sockets.ToLookup(socket => Mounts.SourceOf(socket)?.Deleted);
        var failed = ImmutableArray.CreateBuilder<string>();
        foreach (var container in running)
        {
            var pid = container.State.Pid;
            try
            {
                foreach (var mount in Mounts.ParseLines(File.ReadAllText($"/proc/{pid}/mountinfo")).Where(m => former.Contains(m.Source)))
                    Replace(pid, mount, former[mount.Source].First());
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException or LaunchFailedException)
            {
                if (ProcessStat.Read(pid) is not { Ended: false })
                    continue; // its next start mounts the new socket
                var message =
                    $"container {container.Container.Name} cannot reach the daemon's socket until it is restarted: {error.Message}";
                log.SocketNotRemounted(message);
                conditions.Set(ConditionTypes.SocketLost, container.Id, message);
                failed.Add(container.Id);
            }
        }

        return failed.ToImmutable();
    }

    /// <summary>Clears the condition of each container when it has stopped. Runs until cancelled.</summary>
    internal async Task ClearConditionsAsync(ImmutableArray<string> failed, TimeProvider time, CancellationToken stop)
    {
        await Task.WhenAll(failed.Select(async id =>
        {
            if (containers.IsRunning(id))
                await containers.WaitAsync(id, WaitCondition.NotRunning, stop);
            conditions.Set(ConditionTypes.SocketLost, id, null);
        }));
        await Task.Delay(Timeout.InfiniteTimeSpan, time, stop);
    }

    private static bool MayHaveSocket(HostConfig host) =>
        host.Binds.Any(bind => bind.StartsWith('/')) || host.Mounts.Any(mount => mount.Type == "bind") || host.VolumesFrom.Count > 0;

    /// <summary>
    /// A child process enters the container, because a thread of the daemon could load a library from the container's files. The kernel
    /// refuses to mount on a deleted file, so the old mount has to go first.
    /// </summary>
    private static void Replace(int pid, MountLine mount, string socket)
    {
        if (FileOps.Status($"/proc/{pid}/root{mount.Point}") is not { Kind: FileKind.Socket })
            return; // the container has covered it with another mount
        using var mounts = KernelFile.Open($"/proc/{pid}/ns/mnt", KernelFile.ReadOnly);
        using var root = KernelFile.Open($"/proc/{pid}/root", KernelFile.PathOnly | KernelFile.Directory);
        using var tree = MountTree.Copy(socket, recursive: false);
        if (mount.ReadOnly)
            MountTree.SetAttributes(tree, MountTree.AttrReadOnly, 0, recursive: false, socket);
        var point = "." + mount.Point;
        using var program = new LaunchProgram(
            [
                new("enter the mount namespace", SystemCall.setns, SyscallArgument.File("mounts"), MountNamespace),
                new("enter the root", SystemCall.fchdir, SyscallArgument.File("root")),
                new($"unmount {mount.Point}", SystemCall.umount2, point, DetachWithoutLinks),
                new($"mount {socket} on {mount.Point}", SystemCall.move_mount, SyscallArgument.File("tree"), "", AtCwd, point, FromDescriptor),
                Step.Mount(null, point, null, Mounts.PrivateFlag),
                new("end", SystemCall.exit_group, 0),
            ],
            new Dictionary<string, int>(StringComparer.Ordinal)
            {
                ["mounts"] = (int)mounts.DangerousGetHandle(),
                ["root"] = (int)root.DangerousGetHandle(),
                ["tree"] = (int)tree.DangerousGetHandle(),
            });
        using var child = program.Run(0, cgroup: null).PidFd;
        PidFd.Wait(child);
    }
}
