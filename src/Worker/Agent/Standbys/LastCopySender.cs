using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Standbys;

/// <summary>
/// Sends the standbys a last copy of a group whose disk is frozen. The copy begins when the leases have ended, so no write is acknowledged
/// after its instant. The volumes' loops and their reports may wait for the disk, so only a node condition tells the leader to wait.
/// </summary>
/// <param name="group">The volumes of one group that have standbys.</param>
internal sealed class LastCopySender(IReadOnlyList<ActiveVolume> group, VolumeServices services)
{
    /// <summary>A write that has waited for the disk may end during a scan.</summary>
    private const int MaxAttempts = 3;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>The shim freezes the containers within this time after the end of a lease.</summary>
    private static readonly TimeSpan FreezeDelay = TimeSpan.FromMilliseconds(500);

    private readonly Lock guard = new();

    /// <summary>The entries of <see cref="CopyHistory"/> that are stored when the disk takes writes again.</summary>
    private readonly List<Task> records = [];

    /// <summary>Runs until cancelled. A lease that returns lets the containers write, so its end needs another copy.</summary>
    internal async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            try
            {
                Announce(isDue: true);
                await UntilAsync(() => !group.Any(volume => volume.HoldsLease), stop);
                await Task.Delay(FreezeDelay, services.Time, stop);
                await SendToAllAsync(stop);
            }
            finally
            {
                Announce(isDue: false);
            }

            await services.Work.TryAsync("recording a last copy", () => Task.WhenAll(records).WaitAsync(stop), stop);
            records.Clear();
            await UntilAsync(() => group.Any(volume => volume.HoldsLease), stop);
        }
    }

    /// <summary>A first copy is no last one: it would hold up the failover to another standby.</summary>
    private static bool HasCopyOn(ActiveVolume volume, NodeId node) =>
        volume.Observed.Standbys.Concat(volume.Role.Record.Status.Standbys).Any(copy => copy.Node == node && copy.Epoch > 0);

    private void Announce(bool isDue)
    {
        foreach (var name in group.Select(volume => volume.Context.Name))
        {
            var message = $"its disk can still be read, so volume {name} fails over only after a last copy to its standbys";
            services.Conditions.Set(ConditionTypes.LastCopyPending, name, isDue ? message : null);
        }
    }

    private async Task UntilAsync(Func<bool> condition, CancellationToken stop)
    {
        while (!condition())
            await Task.Delay(PollInterval, services.Time, stop);
    }

    /// <summary>All standbys get the same numbers and the same instant, so the copy that takes over covers the others.</summary>
    private async Task SendToAllAsync(CancellationToken stop)
    {
        var instant = services.Time.GetUtcNow();
        var parts = group.Select(volume => new Part(volume, volume.History.NextUnreservedSequence(), instant)).ToList();
        parts.ForEach(part => part.Volume.IsSendingLastCopy = true);
        try
        {
            var standbys = group.SelectMany(volume => volume.Role.Record.Standbys).Distinct();
            await Task.WhenAll(standbys.Select(node => SendToAsync(node, parts.FindAll(part => part.IsFor(node)), stop)));
        }
        finally
        {
            parts.ForEach(part => part.Volume.IsSendingLastCopy = false);
        }
    }

    private async Task SendToAsync(NodeId node, List<Part> parts, CancellationToken stop)
    {
        // Copies of different instants would keep the standby from taking over.
        var name = parts[0].Volume.Context.Name;
        var isComplete = services.Groups.CopiedWith(name, node, CopyKind.Snapshot).Count == parts.Count;
        if (!isComplete || !parts.Exists(part => HasCopyOn(part.Volume, node)))
            return;

        // The leader may already rely on the final copy of a move.
        if (parts.Exists(part => part.Volume.Role.Record.Move is { IsFinal: true } move && move.Target == node))
            return;
        for (var attempt = 1; attempt <= MaxAttempts; attempt++)
        {
            try
            {
                await SendGroupAsync(node, parts, stop);
                services.Log.LastCopySent(name, node);
                return;
            }
            catch (Exception e) when (!stop.IsCancellationRequested && !LoopWork.EndsProcess(e))
            {
                services.Log.LastCopyFailed(name, node, e.Message);
                if (e is not ReplicationException)
                    return; // the standby was not reached, or has refused
            }
        }
    }

    private async Task SendGroupAsync(NodeId node, List<Part> parts, CancellationToken stop)
    {
        var commit = parts.Count > 1 ? new GroupCommitRequest(Guid.NewGuid().ToString("N"), parts.Count) : null;
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        await Task.WhenAll(parts.Select(async part =>
        {
            try
            {
                await SendAsync(node, part, commit, ends.Token);
            }
            catch
            {
                ends.Cancel(); // the standby would wait for this part
                throw;
            }
        }));
    }

    private async Task SendAsync(NodeId node, Part part, GroupCommitRequest? commit, CancellationToken stop)
    {
        var (volume, record) = (part.Volume, part.Volume.Role.Record);
        await using var stream = await volume.OfferCopyAsync(node, commit, stop);
        lock (guard)
            records.Add(volume.History.RecordAsync(node, part.Sequence, part.SnapshotTime));
        var request = new CopyRequest(record.Id, record.Epoch, part.Sequence, CopyKind.Snapshot)
        {
            IsLast = true, StoppedAt = part.SnapshotTime,
        };
        await services.Engine.SendAsync(volume, stream, request, progress: null, stop);
    }

    private sealed record Part(ActiveVolume Volume, ulong Sequence, DateTimeOffset SnapshotTime)
    {
        internal bool IsFor(NodeId node) => Volume.Role.Record.Standbys.Contains(node);
    }
}
