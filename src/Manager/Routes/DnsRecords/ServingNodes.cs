using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Routes.DnsRecords;

/// <summary>Decides whose addresses belong into DNS. A node leaves at once, and returns the later the more often it has left.</summary>
internal sealed class ServingNodes
{
    /// <summary>A node reconnects sooner after a change of leader.</summary>
    internal static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(12);

    internal static readonly TimeSpan MinReturnDelay = TimeSpan.FromSeconds(15), MaxReturnDelay = TimeSpan.FromMinutes(30);

    /// <summary>A node that was listed for this long is no longer taken to flap.</summary>
    private static readonly TimeSpan StableTime = TimeSpan.FromHours(1);

    private Dictionary<NodeId, Listing>? listings;

    /// <summary>Sorted. Empty if no node serves.</summary>
    internal IReadOnlyList<string> Addresses { get; private set; } = [];

    /// <summary>The same for a public zone.</summary>
    internal IReadOnlyList<string> InPublicZones { get; private set; } = [];

    /// <summary>The time at which the addresses may change although the state does not.</summary>
    internal DateTimeOffset? DueAt { get; private set; }

    /// <summary>Passes over all nodes.</summary>
    internal void Update(ClusterState state, DateTimeOffset now)
    {
        listings ??= Restore(state, now);
        listings = state.Nodes.Values.ToDictionary(node => node.Id, node => Follow(state, node, listings.GetValueOrDefault(node.Id), now));

        // Visitors are better off with a node that may flap than with none.
        if (!listings.Values.Any(listing => listing.IsListed))
            listings = listings.ToDictionary(entry => entry.Key, entry => entry.Value with { IsListed = entry.Value.IsReady });
        DueAt = listings.Values.Select(listing => listing.DueAt).Aggregate((DateTimeOffset?)null, Decision.Earlier);
        var listed = listings.Where(entry => entry.Value.IsListed).Select(entry => state.Nodes[entry.Key]).ToList();
        Addresses = AddressRecordPlan.Sorted(listed.SelectMany(PublicAddresses.List));
        InPublicZones = AddressRecordPlan.Sorted(listed.SelectMany(node => PublicAddresses.List(node, isPublicZone: true)));
    }

    /// <summary>A new leader goes on with the addresses that are in DNS.</summary>
    private static Dictionary<NodeId, Listing> Restore(ClusterState state, DateTimeOffset now)
    {
        var served = state.AddressRecords.Values.SelectMany(records => records.Served).ToHashSet(StringComparer.Ordinal);
        return state.Nodes.Values.Where(node => PublicAddresses.List(node).Any(served.Contains))
            .ToDictionary(node => node.Id, _ => new Listing(IsListed: true, IsReady: true, now, TimeSpan.Zero));
    }

    private static Listing Follow(ClusterState state, Node node, Listing? known, DateTimeOffset now)
    {
        var isOut = PublicAddresses.IsOut(state, node);
        var isReady = !isOut && node.Status.State == NodeState.Ready;
        var next = known ?? new(IsListed: false, isReady, now, TimeSpan.Zero);
        if (next.IsReady != isReady)
        {
            var isStable = next.IsReady && now - next.Since >= StableTime;
            next = next with { IsReady = isReady, Since = now, Penalty = isStable ? TimeSpan.Zero : next.Penalty };
        }

        if (!next.IsListed)
            return next with { IsListed = now >= next.DueAt };
        if (!isOut && !(now >= next.DueAt))
            return next;
        var penalty = Math.Clamp(4 * next.Penalty.Ticks, MinReturnDelay.Ticks, MaxReturnDelay.Ticks);
        return next with { IsListed = false, Penalty = TimeSpan.FromTicks(penalty) };
    }

    /// <param name="Since">The last change of <paramref name="IsReady"/>.</param>
    /// <param name="Penalty">The time for which the node has to be ready before it returns; zero if it has not left yet.</param>
    private sealed record Listing(bool IsListed, bool IsReady, DateTimeOffset Since, TimeSpan Penalty)
    {
        internal DateTimeOffset? DueAt => (IsListed, IsReady) switch
        {
            (true, false) => Since + MaxSilence,
            (false, true) => Since + (Penalty > TimeSpan.Zero ? Penalty : MinReturnDelay),
            _ => null,
        };
    }
}
