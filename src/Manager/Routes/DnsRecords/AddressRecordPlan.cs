using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Routes.DnsRecords;

/// <summary>The kinds of steps. Each has its own slots, so that a dead node's address waits for no other work.</summary>
internal enum AddressStepKind
{
    Check,
    Addition,
    Removal,
}

/// <summary>The difference between a name's stored addresses and the wanted ones.</summary>
internal sealed record AddressChange(IReadOnlyList<string> Added, IReadOnlyList<string> Removed)
{
    internal int Count => Added.Count + Removed.Count;

    internal AddressStepKind Kind => this switch
    {
        { Removed.Count: > 0 } => AddressStepKind.Removal,
        { Added.Count: > 0 } => AddressStepKind.Addition,
        _ => AddressStepKind.Check,
    };
}

/// <summary>The result of a look at a name's zone.</summary>
/// <param name="Addresses">Sorted. For a proxied name, those behind the CDN.</param>
internal sealed record FoundAddresses(IReadOnlyList<string> Addresses)
{
    /// <summary>The name for which this one stands.</summary>
    internal string? Alias { get; init; }

    /// <summary>All of the zone's servers have an address.</summary>
    internal bool IsResolved { get; init; }
}

/// <summary>Decides which names the cluster keeps, and what their records need.</summary>
internal static class AddressRecordPlan
{
    /// <summary>A change may take a provider this long. The records are then compared with the zone, and again at this interval.</summary>
    internal static readonly TimeSpan CheckInterval = TimeSpan.FromMinutes(15);

    /// <summary>With more names below one wildcard, the cluster does not look whether they have records of their own.</summary>
    internal const int MaxCheckedBelowWildcard = 100;

    private const int MaxAddressesShown = 3;

    /// <summary>No public provider has a private name.</summary>
    internal static bool IsWanted(ClusterState state, AddressRecords records, bool hasOwnServer)
    {
        var host = records.Host;
        var isAllowed = !HostNames.IsPrivate(host) || (hasOwnServer && !host.EndsWith(".localhost", StringComparison.Ordinal));
        var isDomain = HostNames.AllowsTls(host) && host.Contains('.', StringComparison.Ordinal);
        if (!isAllowed || !isDomain || !state.RouteIndex.ByHost.ContainsKey(host))
            return false;
        if (records.Owner == RecordOwner.Cluster || FindWildcard(state, host) is not { } wildcard)
            return true;
        return !state.RouteIndex.Below(wildcard).Skip(MaxCheckedBelowWildcard).Any();
    }

    /// <summary>The route's wildcard whose addresses the name has, unless it has records of its own.</summary>
    internal static string? FindWildcard(ClusterState state, string host) =>
        !HostNames.IsWildcard(host) && HostNames.WildcardFor(host) is { } wildcard && state.RouteIndex.ByHost.ContainsKey(wildcard)
            ? wildcard
            : null;

    /// <summary>Whether the cluster is about to give a public name its first address. After a failure it is not.</summary>
    internal static bool IsAwaited(ClusterState state, string host) => PublicAddresses.AreKept(state)
        && (state.AddressRecords.GetValueOrDefault(host) ?? state.AddressRecords.GetValueOrDefault(FindWildcard(state, host) ?? host))
        is null or { IsUnresolved: true, Error: null };

    /// <summary>Whether the zone is expected to change, so that the next look comes soon.</summary>
    internal static bool IsUnsettled(AddressRecords records) =>
        records is { IsUnresolved: true } or { Owner: RecordOwner.Adoptable } or { Owner: RecordOwner.Other, Mismatch: not null };

    internal static AddressChange Compare(AddressRecords records, IReadOnlyList<string> wanted) => new(
        Sorted(wanted.Except(records.Served.Except(records.Pending, StringComparer.Ordinal), StringComparer.Ordinal)),
        Sorted(records.Served.Concat(records.Pending).Except(wanted, StringComparer.Ordinal)));

    /// <summary>The records as they are stored before the provider is called. Each address of the change is then uncertain.</summary>
    internal static AddressRecords Announce(AddressRecords records, AddressChange change) => records with
    {
        Pending = Sorted([.. records.Pending, .. change.Added, .. change.Removed]),
    };

    /// <summary>The records after the provider has made the change.</summary>
    internal static AddressRecords Confirm(AddressRecords records, AddressChange change, DateTimeOffset now, TimeSpan ttl) => records with
    {
        Served = Sorted(records.Served.Concat(change.Added).Except(change.Removed, StringComparer.Ordinal)),
        Pending = [], Error = null, ChangedAt = now, CachedUntil = now + ttl,
    };

    /// <summary>The records after a look at the zone.</summary>
    internal static AddressRecords Observe(ClusterState state, AddressRecords records, FoundAddresses found, DateTimeOffset now)
    {
        if (found.Alias is { } alias)
        {
            var isRouted = state.RouteIndex.ByHost.ContainsKey(alias) || FindWildcard(state, alias) is not null;
            return new() { Host = records.Host, Owner = RecordOwner.Other, Mismatch = isRouted ? null : $"it is an alias of {alias}" };
        }

        var ours = state.Nodes.Values.SelectMany(PublicAddresses.List).Concat(records.Served).Concat(records.Pending);
        var own = Sorted(found.Addresses.Intersect(ours, StringComparer.Ordinal));

        // Whoever points one of the cluster's names elsewhere has taken it back.
        if (own.Count < found.Addresses.Count && (records.Owner != RecordOwner.Cluster || own.Count == 0))
        {
            var foreign = string.Join(", ", found.Addresses.Except(own, StringComparer.Ordinal).Take(MaxAddressesShown));
            return new()
            {
                Host = records.Host, Owner = RecordOwner.Other, Served = own,
                Mismatch = $"it points to {foreign}, which no node has as its public address",
            };
        }

        if (records.Owner == RecordOwner.Cluster)
        {
            // Without a pending change, the error was that of an earlier lookup.
            var observed = records.Pending.Count > 0 ? records : records with { Error = null };
            var isLate = now - records.ChangedAt >= CheckInterval;
            observed = observed with { IsUnresolved = records.IsUnresolved && !found.IsResolved && !isLate };
            return isLate ? Correct(observed, own) : observed;
        }

        // The addresses may be a wildcard's, so adopted ones are added like new ones.
        return own.Count == 0 || state.Swarm!.Spec.Acme!.DnsRecords == AcmeConfig.AdoptRecords
            ? new() { Host = records.Host, Owner = RecordOwner.Cluster, Pending = own, IsUnresolved = own.Count == 0 }
            : new() { Host = records.Host, Owner = RecordOwner.Adoptable, Served = own };
    }

    internal static List<string> Sorted(IEnumerable<string> addresses) =>
        [.. addresses.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];

    private static AddressRecords Correct(AddressRecords records, List<string> own)
    {
        var isSame = records.Pending.Count > 0 || own.SequenceEqual(records.Served, StringComparer.Ordinal);
        var served = own.Count == 0 ? "no node" : string.Join(", ", own);
        return records with
        {
            Served = own,
            Mismatch = isSame ? null : $"the zone's servers had {served} in place of {string.Join(", ", records.Served)}",
        };
    }
}
