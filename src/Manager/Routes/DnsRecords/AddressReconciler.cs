using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.Routes.State.Certificates;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Routes.DnsRecords;

/// <summary>
/// The state of <see cref="AddressRecordLoop"/>. A name has at most one step under way, and a step acts only on what has been stored.
/// </summary>
/// <param name="wakeup">Set when a step has ended.</param>
internal sealed class AddressReconciler(IAddressSteps steps, ServingNodes nodes, Wakeup wakeup)
{
    /// <summary>A stack that is removed and deployed again keeps its records. Resolvers would cache their absence for long.</summary>
    internal static readonly TimeSpan RemovalDelay = TimeSpan.FromMinutes(2);

    /// <summary>Of each kind. Route 53 takes five calls a second, and each call of lexicon is a process.</summary>
    private const int MaxRunning = 4;

    /// <summary>The burst of <see cref="RateBudget.DnsCalls"/>, so that a dead node leaves all names in the time of one change.</summary>
    private const int MaxSlowChanges = 60;

    private static readonly Backoff Retry = new() { First = TimeSpan.FromSeconds(2), Max = TimeSpan.FromMinutes(5) };

    private readonly Dictionary<string, NameState> names = new(StringComparer.Ordinal);
    private readonly Dictionary<string, RunningStep> running = new(StringComparer.Ordinal);
    private readonly AddressQueue queue = new();
    private ClusterState seen = ClusterState.Empty;

    /// <summary>All changes spend the first budget, but a removal waits only for the second, which only removals spend.</summary>
    private DateTimeOffset? budgetFullAt, removalsFullAt;

    internal IEnumerable<Task> Running => running.Values.Select(step => step.Result);

    internal Decision Turn(ClusterState state, DateTimeOffset now, CancellationToken stop)
    {
        Follow(state, now);
        var (changed, removed) = (Collect(state, now), new List<string>());
        foreach (var host in changed.Count > 0 ? [] : queue.TakeDue(now).Where(host => !running.ContainsKey(host)))
        {
            var stored = state.AddressRecords.GetValueOrDefault(host);
            var next = Advance(state, stored ?? new() { Host = host }, now, stop);
            if (next is null && stored is not null)
                removed.Add(host);
            else if (next is not null && !next.HasSameContent(stored ?? new() { Host = host }))
                changed.Add(next);
        }

        // The proposal may fail, so these are planned again in any case.
        queue.Add(changed.Select(records => records.Host).Concat(removed));
        return changed.Count + removed.Count > 0
            ? new([new SetAddressRecords(changed, removed) { At = now }])
            : new([], Decision.Earlier(nodes.DueAt, queue.FindNextTime(now)));
    }

    private void Follow(ClusterState state, DateTimeOffset now)
    {
        var (before, publicBefore) = (nodes.Addresses, nodes.InPublicZones);
        if (!ReferenceEquals(seen.Nodes, state.Nodes) || !ReferenceEquals(seen.RouteIndex, state.RouteIndex) || now >= nodes.DueAt)
            nodes.Update(state, now);
        var isSame = before.SequenceEqual(nodes.Addresses, StringComparer.Ordinal)
            && publicBefore.SequenceEqual(nodes.InPublicZones, StringComparer.Ordinal);
        if (ReferenceEquals(seen, ClusterState.Empty) || !isSame)
        {
            // The failures of an earlier change do not delay this one.
            foreach (var name in names.Values)
                (name.Failures, name.RetryAt, name.CheckAt) = (0, null, name.Rechecks > 0 ? null : name.CheckAt);
            queue.Add(state.AddressRecords.Keys.Concat(state.RouteIndex.ByHost.Keys));
        }

        var routed = state.RouteIndex.ByHost.ChangesSince(seen.RouteIndex.ByHost).Select(change => change.Key).ToList();
        queue.Add(routed.Concat(routed.Where(HostNames.IsWildcard).SelectMany(state.RouteIndex.Below)));
        foreach (var host in routed.Where(HostNames.IsWildcard).SelectMany(state.RouteIndex.Below).Where(names.ContainsKey))
            names[host].CheckAt = null; // it may have lost the wildcard's addresses
        seen = state;
    }

    /// <summary>The results of the steps that have ended, as far as they are new.</summary>
    private List<AddressRecords> Collect(ClusterState state, DateTimeOffset now)
    {
        var results = new List<AddressRecords>();
        foreach (var (host, (kind, task)) in running.Where(entry => entry.Value.Result.IsCompleted).ToList())
        {
            var (result, name) = (task.GetAwaiter().GetResult(), names[host]);
            running.Remove(host);
            name.Failures = result.Error is null ? 0 : name.Failures + 1;
            name.RetryAt = result.Error is null ? null : now + Retry.Delay(name.Failures, 0);
            var earlier = kind == AddressStepKind.Check ? name.Rechecks : 0;
            name.Rechecks = AddressRecordPlan.IsUnsettled(result) ? earlier + 1 : 0;
            if (result.Error is null)
                name.CheckAt = now + (name.Rechecks > 0 ? Retry.Delay(name.Rechecks, 0) : AddressRecordPlan.CheckInterval);
            queue.Release(host, kind);
            if (!result.HasSameContent(state.AddressRecords.GetValueOrDefault(host) ?? new() { Host = host }))
                results.Add(result);
        }

        return results;
    }

    /// <summary>Starts the name's next step if it is due. Returns the records to store; null if the name is forgotten.</summary>
    private AddressRecords? Advance(ClusterState state, AddressRecords records, DateTimeOffset now, CancellationToken stop)
    {
        var (host, isOwn) = (records.Host, records.Owner == RecordOwner.Cluster);
        var name = names.TryGetValue(host, out var known) ? known : names[host] = new();
        name.UnroutedAt = AddressRecordPlan.IsWanted(state, records, steps.HasOwnServer) ? null : name.UnroutedAt ?? now;
        if (name.UnroutedAt is not null && (!isOwn || records.Served.Count + records.Pending.Count == 0))
        {
            names.Remove(host);
            return null;
        }

        var isEnding = now >= name.UnroutedAt + RemovalDelay;
        var serving = records.IsPublicZone ? nodes.InPublicZones : nodes.Addresses;
        var wanted = isEnding ? [] : serving;
        var change = isOwn && (isEnding || wanted.Count > 0) ? AddressRecordPlan.Compare(records, wanted) : new([], []);
        var announced = AddressRecordPlan.Announce(records, change);
        if (!announced.HasSameContent(records))
            return announced;
        var dueAt = Decision.Later(name.RetryAt ?? now, change.Count > 0 ? FindBudgetTime(change, now) : name.CheckAt ?? now);
        dueAt = Decision.Later(dueAt, steps.PausedUntil ?? now);
        var limit = change.Count > 0 && steps.HasSlowChanges ? MaxSlowChanges : MaxRunning;
        if (dueAt > now)
            queue.AddAt(host, isEnding ? dueAt : Decision.Earlier(dueAt, name.UnroutedAt + RemovalDelay)!.Value);
        else if (running.Values.Count(step => step.Kind == change.Kind) >= limit)
            queue.Hold(host, change.Kind);
        else
            Start(state, records, change, now, stop);
        return records;
    }

    private DateTimeOffset FindBudgetTime(AddressChange change, DateTimeOffset now)
    {
        var fullAt = change.Kind == AddressStepKind.Removal ? removalsFullAt : budgetFullAt;
        return steps.HasOwnServer ? now : RateBudget.DnsCalls.AvailableAt(fullAt, now);
    }

    private void Start(ClusterState state, AddressRecords records, AddressChange change, DateTimeOffset now, CancellationToken stop)
    {
        for (var call = 0; call < change.Count; call++)
            budgetFullAt = RateBudget.DnsCalls.Spend(budgetFullAt, now);
        for (var call = 0; call < change.Removed.Count; call++)
            removalsFullAt = RateBudget.DnsCalls.Spend(removalsFullAt, now);
        var step = change.Count > 0 ? steps.ChangeAsync(records, change, stop) : steps.ObserveAsync(state, records, stop);
        running[records.Host] = new(change.Kind, step);
        wakeup.SetAfter(step);
    }

    private sealed record RunningStep(AddressStepKind Kind, Task<AddressRecords> Result);

    private sealed class NameState
    {
        /// <summary>The looks in a row that have found the name unsettled.</summary>
        internal int Rechecks { get; set; }

        internal int Failures { get; set; }

        internal DateTimeOffset? RetryAt { get; set; }

        /// <summary>The next look at the zone; null: at once.</summary>
        internal DateTimeOffset? CheckAt { get; set; }

        internal DateTimeOffset? UnroutedAt { get; set; }
    }
}
