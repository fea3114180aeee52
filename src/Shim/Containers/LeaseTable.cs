using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Runtime.Wire;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Shim.Containers;

/// <summary>
/// The leases of volumes with standby copies. A container is frozen while a lease that lists it has ended, because another node may then
/// take its volume over. The leases are in a file for the next shim. A thread of its own watches them, from the first lease on: the event
/// loop and the thread pool can be held up by a disk.
/// </summary>
internal sealed class LeaseTable(string directory, ContainerTable containers, LoopWork work, ILogger log) : IDisposable
{
    private const int StackSize = 256 * 1024;
    private const string BootIdPath = "/proc/sys/kernel/random/boot_id";

    private readonly Lock guard = new();
    private readonly Dictionary<string, ContainerLease> leases = new(StringComparer.Ordinal);
    private readonly HashSet<string> ended = new(StringComparer.Ordinal);
    private (BootTimer Timer, Thread Thread)? watch;
    private volatile bool isDisposed;

    /// <summary>Leases count from the boot, so one from before a reboot could seem to last for months.</summary>
    private string FilePath => field ??= Path.Combine(directory, $"leases-{File.ReadAllText(BootIdPath).Trim()}.json");

    /// <summary>Takes over the leases of an earlier shim, and thaws the containers that it had frozen for other reasons.</summary>
    internal void Recover()
    {
        lock (guard)
        {
            foreach (var file in Directory.GetFiles(directory, "leases-*.json"))
                work.Try("reading the leases of volumes", file == FilePath ? Load : () => File.Delete(file));
            Enforce();
        }

        foreach (var container in containers.Started.Where(c => c.Exit is null))
            work.Try($"thawing container {container.Id}", container.Freezer.Recover);
    }

    /// <summary>Returns the lease that is in force afterwards.</summary>
    internal ContainerLease Set(ContainerLease next)
    {
        lock (guard)
        {
            if (leases.Remove(next.Volume, out var before) && before.Term == next.Term && before.Until > next.Until)
                next = next with { Until = before.Until };
            if (next.Until is not null)
                leases.Add(next.Volume, next);
            var staysEnded = next.Until <= BootTimer.Now();
            if (before is not null && ended.Contains(next.Volume))
                Thaw(next.Volume, staysEnded ? before.Containers.Except(next.Containers) : before.Containers);
            if (!staysEnded && ended.Remove(next.Volume))
                log.LeaseReturned(next.Volume);
            Enforce();
            Save();
            return next;
        }
    }

    /// <summary>Called after a container has started: its lease may have ended since the daemon has checked it.</summary>
    internal void Check()
    {
        lock (guard)
        {
            if (ended.Count > 0)
                Enforce();
        }
    }

    public void Dispose()
    {
        lock (guard)
        {
            isDisposed = true;
            watch?.Timer.Set(TimeSpan.Zero);
        }

        watch?.Thread.Join();
        watch?.Timer.Dispose();
        watch = null;
    }

    private void Enforce()
    {
        if (leases.Count == 0 || isDisposed)
            return;
        var now = BootTimer.Now();
        foreach (var lease in leases.Values.Where(l => l.Until <= now))
        {
            foreach (var container in Running(lease.Containers))
            {
                work.Try($"freezing container {container.Id}", () => container.Freezer.Suspend(
                    Reason(lease.Volume),
                    $"Container {container.Id} is frozen, because this node has no lease for its volume {lease.Volume}: "
                    + "it needs a connection to the managers, or to all nodes with a standby copy"));
            }

            if (ended.Add(lease.Volume) && Running(lease.Containers).Any())
                log.LeaseEnded(lease.Volume);
        }

        (watch ??= StartWatch()).Timer.Set(leases.Values.Where(l => l.Until > now).Min(l => l.Until));
    }

    private void Thaw(string volume, IEnumerable<string> ids)
    {
        foreach (var container in Running(ids))
            work.Try($"thawing container {container.Id}", () => container.Freezer.Release(Reason(volume)));
    }

    private (BootTimer, Thread) StartWatch()
    {
        var timer = new BootTimer();
        var thread = new Thread(() =>
        {
            while (!isDisposed)
            {
                timer.Wait();
                lock (guard)
                    Enforce();
            }
        }, StackSize) { IsBackground = true, Name = "leases" };
        thread.Start();
        return (timer, thread);
    }

    private IEnumerable<Container> Running(IEnumerable<string> ids) =>
        ids.Select(containers.Find).OfType<Container>().Where(c => c.Exit is null);

    private static string Reason(string volume) => $"lease {volume}";

    private void Load()
    {
        foreach (var lease in FreezerJson.ContainerLeaseArray.Read(File.ReadAllBytes(FilePath)) ?? [])
            leases[lease.Volume] = lease;
    }

    private void Save()
    {
        ContainerLease[] all = [.. leases.Values];
        if (all.Length == 0)
            File.Delete(FilePath);
        else
            AtomicFile.ReplaceUnsynced(FilePath, FreezerJson.ContainerLeaseArray.Write(all));
    }
}
