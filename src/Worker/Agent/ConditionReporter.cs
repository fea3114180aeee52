using System.Collections.Immutable;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Verdicts;
using Orchestrator.Worker.Agent.Volumes;

namespace Orchestrator.Worker.Agent;

/// <summary>
/// The agent's side of the node's conditions: it prepares them for the managers, and raises those that sessions and heartbeats reveal.
/// </summary>
/// <param name="conditions">Null: the node has none (the simulation).</param>
internal sealed class ConditionReporter(NodeConditions? conditions, TimeProvider time)
{
    /// <summary>Longer than an election and the search for the new leader.</summary>
    private static readonly TimeSpan SessionTimeout = TimeSpan.FromSeconds(10);

    private readonly Lock guard = new();
    private ImmutableArray<NodeCondition> source = [];
    private IReadOnlyList<NodeCondition> prepared = [];
    private TimeSpan skew;
    private long? lostAt;

    /// <summary>The conditions for the managers: the same object while nothing changed.</summary>
    internal IReadOnlyList<NodeCondition> Current
    {
        get
        {
            lock (guard)
            {
                if (conditions?.Current is { } now && now != source)
                {
                    source = now;
                    var next = ConditionLimits.Apply(now.Where(c => !IsLocal(c)));
                    prepared = next.SequenceEqual(prepared) ? prepared : next;
                }

                return prepared;
            }
        }
    }

    /// <summary>Calls <paramref name="changed"/> whenever <see cref="Current"/> becomes another list, until cancelled.</summary>
    internal async Task WatchAsync(IReadOnlyList<NodeCondition> known, Action changed, CancellationToken stop)
    {
        while (conditions is not null)
        {
            known = await conditions.Changed.UntilAsync(() => Current is var now && !ReferenceEquals(now, known) ? now : null, stop);
            changed();
        }
    }

    /// <param name="leader">The time in the reply to a heartbeat; null if the leader's release sends none.</param>
    internal void CompareClocks(DateTimeOffset sent, DateTimeOffset? leader)
    {
        var next = leader is { } theirs ? ClockSkewPlan.Next(skew, sent, theirs, time.GetUtcNow()) : TimeSpan.Zero;
        if (next != skew)
            conditions?.Set(ConditionTypes.ClockSkew, "", ClockSkewPlan.Describe(next));
        skew = next;
    }

    internal void SessionOpened()
    {
        lostAt = null;
        conditions?.Set(ConditionTypes.ManagerUnreachable, "", null);
    }

    internal void WentBack()
    {
        if (conditions is not null)
            WentBackNotice.Raise(conditions);
    }

    /// <param name="volumes">Null: the node has no owned volumes.</param>
    internal void SessionFailed(string reason, VolumeAgent? volumes = null)
    {
        lostAt ??= time.GetTimestamp();
        if (time.GetElapsedTime(lostAt.Value) >= SessionTimeout)
            conditions?.Set(ConditionTypes.ManagerUnreachable, "", $"this node reaches no manager, and {DescribeTasks(volumes)}: {reason}");
    }

    /// <summary>Clears the conditions that only a running agent can keep true.</summary>
    internal void Clear()
    {
        conditions?.SetAll(ConditionTypes.ClockSkew, []);
        conditions?.SetAll(ConditionTypes.ManagerUnreachable, []);
        conditions?.SetAll(ConditionTypes.AddressConflict, []);
    }

    /// <summary>These conditions end with the next session, so no manager is to store them.</summary>
    private static bool IsLocal(NodeCondition condition) =>
        condition.Type is ConditionTypes.ManagerUnreachable or ConditionTypes.VolumeFrozen or ConditionTypes.TakeoverPossible
            or ConditionTypes.ManagerReplaced;

    private static string DescribeTasks(VolumeAgent? volumes) => volumes switch
    {
        { Frozen.Count: > 0 } => "has frozen the tasks whose volume has no lease. Its other tasks keep running",
        not null when volumes.Runners.Any(runner => runner.Context.Newest is { NeedsLease: true }) =>
            "its tasks keep running, those with a standby copy only while it reaches their standbys",
        _ => "its tasks keep running",
    };
}
