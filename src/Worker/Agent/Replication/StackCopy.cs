using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Replication;

/// <summary>
/// Gives one instant to the <see cref="GroupCopy"/>s of a stack, and orders their commits. A group that fails or is late is separated: all
/// are cancelled, and begin again without it. Any other copy is the only one of its own instance. Thread-safe.
/// </summary>
internal sealed class StackCopy
{
    private readonly VolumeServices services;
    private readonly TimeSpan maxWait;
    private readonly Lock guard = new();
    private readonly AsyncSignal changed = new();

    /// <summary>The copies that are not idle. It is set, with the other two, when all parts have joined.</summary>
    private List<GroupCopy>? senders;
    private List<string> frozenGroups = [];
    private volatile GroupFreeze? freeze;

    internal StackCopy(IReadOnlyList<CopyTarget> targets, CopyKind kind, TimeSpan maxWait, VolumeServices services)
    {
        (this.services, this.maxWait) = (services, maxWait);
        Copies = [.. targets.Select(target => new GroupCopy(this, target, kind, services))];
    }

    internal IReadOnlyList<GroupCopy> Copies { get; }

    /// <summary>The longest time for which a group was frozen.</summary>
    internal TimeSpan Frozen => freeze?.MaxDuration ?? TimeSpan.Zero;

    /// <summary>Returns when all parts of all copies have joined, and each copy knows whether it is idle.</summary>
    internal async Task BeginAsync(GroupCopy copy, CancellationToken stop)
    {
        await WaitAsync(copy, other => !other.HasAllParts, stop);
        lock (guard)
            senders ??= Plan();
    }

    /// <summary>Returns when the other groups' senders have come as far.</summary>
    internal Task ArriveAsync(GroupCopy copy, VolumeCopy part, CopyStage stage, CancellationToken stop)
    {
        part.Stage = stage;
        return WaitAsync(copy, other => !other.IsIdle && other.Stage < stage, stop);
    }

    internal SharedFreeze FreezeFor(GroupCopy copy, VolumeCopy part) => async stop =>
    {
        await ArriveAsync(copy, part, CopyStage.AtFreeze, stop);
        var active = await freeze!.For(part.Name, frozenGroups.IndexOf(copy.Target.Group))(stop);
        part.Stage = CopyStage.CaughtUp; // a freeze that fails is repeated
        return active;
    };

    /// <summary>Returns when the part's standby may commit.</summary>
    internal async Task BeforeCommitAsync(GroupCopy copy, VolumeCopy part, CancellationToken stop)
    {
        part.Stage = CopyStage.Sent;
        await WaitAsync(copy, other => other.Stage < CopyStage.Sent, stop);
        if (copy.CommitsLast)
            await WaitAsync(copy, other => !other.CommitsLast && other.Stage < CopyStage.Committed, stop);
    }

    /// <summary>An idle group is not frozen. Its last copy has the instant if the volumes are still unchanged after that.</summary>
    internal async Task<bool> IsStillIdleAsync(VolumeCopy part, CancellationToken stop)
    {
        await changed.UntilAsync(() => freeze?.IsTaken != false, stop);
        return await part.Unchanged!.Idle.IsUnchangedAsync(occasion: this, stop);
    }

    internal void End(VolumeCopy part)
    {
        part.Stage = CopyStage.Committed;
        changed.NotifyAll();
    }

    internal void Cancel()
    {
        foreach (var copy in Copies)
            copy.Cancel();
    }

    /// <summary>Separates the other copies that have the same cause. False: the failure is not that of this copy's group.</summary>
    internal bool AssignFailure(GroupCopy copy, VolumeCopy part)
    {
        if (Copies.Count == 1 || !Copies.All(other => other.HasAllParts))
            return true;
        if (freeze?.FailedVolume is { } failed && !copy.Volumes.Contains(failed, StringComparer.Ordinal))
        {
            Separate(other => other.Volumes.Contains(failed, StringComparer.Ordinal), "it has failed in the freeze");
            return false;
        }

        // Each of them would wait for a lost node in turn.
        if (part.Stage == CopyStage.Joined)
            Separate(other => other != copy && other.Node == copy.Node && other.Stage == CopyStage.Joined, "the node is not reached");
        return true;
    }

    private List<GroupCopy> Plan()
    {
        var sending = Copies.Where(copy => !copy.IsIdle).ToList();
        var commits = StackCopyPlan.OrderCommits([.. sending.Select(copy => (copy.Node, copy.Parts.Any(part => part.Volume.HasDatabase)))]);
        foreach (var commit in sending.Zip(commits).GroupBy(one => one.Second, one => one.First))
        {
            var count = commit.Sum(copy => copy.Volumes.Count);
            var request = count > 1 ? new GroupCommitRequest(Guid.NewGuid().ToString("N"), count) : null;
            foreach (var copy in commit)
                (copy.Commit, copy.CommitsLast) = (request, commit.Key.IsLast);
        }

        var groups = sending.GroupBy(copy => copy.Target.Group, StringComparer.Ordinal).ToList();
        frozenGroups = groups.ConvertAll(group => group.Key);
        freeze = groups.Count == 0 ? null : GroupFreeze.Create(
            groups.ConvertAll(group => group.SelectMany(copy => copy.Parts, (_, part) => part.Volume).ToList()), instant =>
            {
                changed.NotifyAll();
                return Task.WhenAll(sending.SelectMany(copy => copy.Parts).Select(part => part.RecordAsync(instant)));
            }, services.Time);
        return sending;
    }

    /// <summary>If the wait is too long, it ends only by the cancellation of the caller's copy.</summary>
    private async Task WaitAsync(GroupCopy copy, Func<GroupCopy, bool> isBehind, CancellationToken stop)
    {
        if (Copies.Count == 1)
            return;
        changed.NotifyAll();
        if (await changed.UntilAsync(() => !Copies.Any(IsLate), maxWait, services.Time, stop))
            return;
        Separate(IsLate, $"the others have waited for it for {maxWait.TotalSeconds:0} s");
        Cancel();
        await Task.Delay(Timeout.InfiniteTimeSpan, services.Time, stop);

        bool IsLate(GroupCopy other) => other != copy && isBehind(other);
    }

    private void Separate(Func<GroupCopy, bool> isCause, string reason)
    {
        foreach (var copy in Copies.Where(isCause).ToList())
        {
            foreach (var name in copy.Volumes.Where(name => services.Groups.Separate(name, copy.Node)))
                services.Log.CopySeparated(name, copy.Node, reason);
        }
    }
}
