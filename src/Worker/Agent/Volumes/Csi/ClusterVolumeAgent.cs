using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes.Csi;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Volumes.Csi;

namespace Orchestrator.Worker.Agent.Volumes.Csi;

/// <summary>
/// The agent's part in cluster volumes. It mounts a volume when a task that the leader has admitted to it starts. It unmounts every volume
/// that is no longer published on this node, and confirms that to the leader, which only then lets another node have it.
/// </summary>
/// <param name="hasStarted">Whether the task's container has been started, by this daemon or by an earlier one.</param>
internal sealed class ClusterVolumeAgent(CsiMounts mounts, Func<ServiceTask, bool> hasStarted, NodeConditions conditions, LoopServices loop)
{
    private static readonly Backoff Retry = new() { First = TimeSpan.FromMilliseconds(250), Max = TimeSpan.FromSeconds(15) };

    private readonly AsyncSignal changed = new();

    /// <summary>Null until the leader has sent the volumes. Nothing is unmounted before that.</summary>
    private volatile AssignedVolumes? assigned;

    internal void Use(Assignments message)
    {
        if (message is { ClusterVolumes: null, Complete: false })
            return;
        var volumes = message.ClusterVolumes?.Volumes ?? [];
        assigned = new(message.SessionId, volumes.ToDictionary(one => one.Volume.Id, StringComparer.Ordinal));
        changed.NotifyAll();
    }

    /// <summary>Completes when all of the task's volumes are mounted. It waits for the leader, and repeats calls that fail.</summary>
    /// <param name="report">Receives the reason for which the task waits, and null when that has ended.</param>
    internal async Task MountAsync(ServiceTask task, Func<string?, ValueTask> report, CancellationToken stop)
    {
        foreach (var attached in hasStarted(task) ? [] : task.Volumes ?? [])
        {
            for (var attempt = 1; await TryMountAsync(await AdmittedAsync(task, attached.Id, report, stop), stop) is { } problem; attempt++)
            {
                await report(problem);
                await Task.Delay(Retry.Delay(attempt, loop.Jitter()), loop.Time, stop);
            }
        }

        await report(null);
    }

    /// <summary>Releases volumes until cancelled, each by itself, so that a plugin that hangs delays only its own.</summary>
    internal async Task RunAsync(IDispatcher dispatcher, NodeId node, CancellationToken stop)
    {
        await using var releases = new KeyedWorkers<Release>(stop);
        while (true)
        {
            var next = changed.NextAsync(stop);
            foreach (var due in DueReleases().ToList())
                _ = releases.Start(due, ends => ReleaseAsync(due.Volume, due.Publication, dispatcher, node, ends));
            await next;
        }
    }

    private async Task<ClusterVolumeAssignment> AdmittedAsync(
        ServiceTask task, string volume, Func<string?, ValueTask> report, CancellationToken stop)
    {
        while (true)
        {
            var seen = assigned;
            var assignment = seen?.Volumes.GetValueOrDefault(volume);
            if (assignment is not null && assignment.Admitted.Contains(task.Id))
                return assignment;
            await report(assignment?.WaitReason);
            await changed.UntilAsync(() => assigned is var now && !ReferenceEquals(now, seen) ? now : null, stop);
        }
    }

    /// <summary>Returns the reason why the volume is not mounted; null if it is.</summary>
    private async Task<string?> TryMountAsync(ClusterVolumeAssignment assignment, CancellationToken stop)
    {
        try
        {
            await mounts.MountAsync(assignment, stop);
            return null;
        }
        catch (CsiException failure)
        {
            return $"cluster volume {assignment.Volume.Name} cannot be mounted: {failure.Message}";
        }
        finally
        {
            changed.NotifyAll(); // the publication may have ended during the call
        }
    }

    /// <summary>The publications that the leader asks this node to end, and those of mounts that the leader no longer knows.</summary>
    private IEnumerable<Release> DueReleases() => assigned is not { } now ? [] : mounts.All.Values
        .Where(mount => now.Volumes.GetValueOrDefault(mount.Id) is not { Status.State: PublishState.Published } kept
            || kept.Publication != mount.Publication)
        .Select(mount => new Release(mount.Id, mount.Publication))
        .Concat(now.Volumes.Values.Where(one => one.Status?.State == PublishState.PendingNodeUnpublish)
            .Select(one => new Release(one.Volume.Id, one.Publication)));

    private async Task ReleaseAsync(string volume, ulong publication, IDispatcher dispatcher, NodeId node, CancellationToken stop)
    {
        var work = new LoopWork("cluster volumes", loop.Time, loop.Log);
        string? name = null;
        for (var attempt = 1; ; attempt++)
        {
            string? error = null;
            if (Asked() is { } asked)
                await work.TryAsync($"finding volume {volume}", () => mounts.RecoverAsync(asked, stop), stop, e => error = e.Message);

            // Also a mount of an earlier publication: the confirmation says that nothing of the volume is left here.
            var mount = mounts.All.GetValueOrDefault(volume) is { } found && found.Publication <= publication ? found : null;
            if (mount is not null)
                await work.TryAsync($"unmounting {mount.Name}", () => mounts.UnmountAsync(mount, stop), stop, e => error = e.Message);

            // The mount of a later publication may have unmounted it since the last attempt.
            name ??= mount?.Name;
            var problem = error is null ? null : $"cluster volume {name} cannot be unmounted: {error}";
            if (name is not null)
                conditions.Set(ConditionTypes.VolumeStillMounted, name, problem);
            var isReported = await work.TryAsync($"reporting on volume {volume}", () => ReportAsync(error), stop);
            if (error is null && isReported)
                return;
            await Task.Delay(Retry.Delay(attempt, loop.Jitter()), loop.Time, stop);
        }

        ClusterVolumeAssignment? Asked() =>
            assigned?.Volumes.GetValueOrDefault(volume) is { Status.State: PublishState.PendingNodeUnpublish } asked
            && asked.Publication == publication
                ? asked
                : null;

        Task ReportAsync(string? error) => assigned is { } now && Asked() is not null
            ? dispatcher.ReportAsync(
                new()
                {
                    NodeId = node, SessionId = now.Session,
                    Unpublished = [new() { VolumeId = volume, Publication = publication, Error = error }],
                },
                stop)
            : Task.CompletedTask;
    }

    private sealed record Release(string Volume, ulong Publication);

    /// <param name="Volumes">By their ids.</param>
    private sealed record AssignedVolumes(string Session, Dictionary<string, ClusterVolumeAssignment> Volumes);
}
