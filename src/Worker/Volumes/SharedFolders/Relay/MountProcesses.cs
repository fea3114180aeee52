using System.Collections.Concurrent;
using System.Globalization;
using Orchestrator.Linux;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Volumes.SharedFolders.Relay.Sessions;

namespace Orchestrator.Worker.Volumes.SharedFolders.Relay;

/// <summary>
/// The processes of this node that take part in a mount. Each container with a lock has a file in the exec root, so that the next relay can
/// end it if this one crashes. Thread-safe.
/// </summary>
internal sealed class MountProcesses(MountedFolder folder)
{
    private const int ContainerIdLength = 64;

    private readonly string marks = Directory.CreateDirectory(Path.Combine(Path.GetDirectoryName(folder.Socket)!, "holders")).FullName;
    private readonly Lock guard = new();
    private readonly ConcurrentQueue<string> ended = new();

    /// <summary>The containers with a file, and whether each has got a lock since the last call of <see cref="KeepMarks"/>.</summary>
    private readonly Dictionary<string, bool> marked = new(StringComparer.Ordinal);

    /// <summary>A container's cgroup is in one with this name, whichever parent it has chosen.</summary>
    private string Instance => $"/{Path.GetFileName(folder.InstanceGroup)}/";

    internal Callers Callers => new(StateOf, NoteHolder, EndHolder);

    internal void EndFormerHolders() => FileTree.Names(marks).ForEach(EndHolder);

    internal void KeepMarks(IReadOnlyList<string> holders)
    {
        lock (guard)
        {
            foreach (var (container, isRecent) in marked.ToList())
            {
                if (isRecent || holders.Contains(container, StringComparer.Ordinal))
                    marked[container] = false;
                else
                    Unmark(container);
            }
        }
    }

    /// <summary>The containers that were killed since the last call.</summary>
    internal IEnumerable<string> TakeEnded()
    {
        while (ended.TryDequeue(out var container))
            yield return container;
    }

    internal void KillClient() => Kill(SharePaths.ClientGroup(folder.InstanceGroup, folder.Volume));

    /// <summary>
    /// A thread waits for FUSE interruptibly (S) until its first signal, and then in a wait that the kernel shows as D. A fatal signal
    /// leaves SIGKILL pending in each thread.
    /// </summary>
    private static CallerState StateOf(int thread)
    {
        var status = ProcessStat.ReadFile(thread, "status"); // "stat" would wait for an exec, which can wait for this relay
        var pending = ulong.TryParse(Field("SigPnd"), NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var mask) ? mask : 0;
        if ((pending & (1UL << (Signals.Kill - 1))) != 0)
            return CallerState.Killed;
        return Field("State") is ['D', ..] ? CallerState.Interrupted : CallerState.Waiting;

        ReadOnlySpan<char> Field(string name)
        {
            var at = status.IndexOf($"\n{name}:\t", StringComparison.Ordinal);
            return at < 0 ? [] : status.AsSpan((at + name.Length + 3)..status.IndexOf('\n', at + 1));
        }
    }

    /// <summary>It needs neither the daemon nor the shim. The end of a container's first process ends those that begin meanwhile.</summary>
    private static bool Kill(string group)
    {
        var members = ProcessStat.ListAll().FindAll(pid => ProcessStat.ReadFile(pid, "cgroup").Contains(group, StringComparison.Ordinal));
        members.ForEach(pid => PidFd.Kill(pid, Signals.Kill));
        return members.Count > 0;
    }

    /// <summary>The whole container holds a lock, because children inherit a <c>flock</c>, and its taker may have ended.</summary>
    private string? NoteHolder(int thread)
    {
        var below = ProcessStat.ReadFile(thread, "cgroup").Split(Instance) is [_, var rest, ..] ? rest.Split('/', '\n')[0] : "";
        if (below.Length != ContainerIdLength)
            return null;
        lock (guard)
        {
            if (!marked.ContainsKey(below))
                File.WriteAllBytes(Path.Combine(marks, below), []);
            marked[below] = true;
        }

        return below;
    }

    private void EndHolder(string container)
    {
        new KillReasons(Path.GetDirectoryName(marks)!).Add(container, $"it had lost a lock in the shared folder {folder.Volume}");
        if (Kill(Instance + container))
            ended.Enqueue(container);
        lock (guard)
            Unmark(container);
    }

    private void Unmark(string container)
    {
        File.Delete(Path.Combine(marks, container));
        marked.Remove(container);
    }
}
