using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Routes;
using Orchestrator.Shared.Model.Routes;

namespace Orchestrator.Manager.DnsRecords;

/// <summary>The calls of the provider that one name needs. Additions come first, so the name is never without an address.</summary>
internal sealed record AddressChange(IReadOnlyList<string> Added, IReadOnlyList<string> Removed)
{
    internal int Count => Added.Count + Removed.Count;
}

/// <summary>Decides which names the cluster keeps, and what their records need.</summary>
internal static class AddressRecordPlan
{
    /// <summary>A change may take a provider this long. The records are then compared with the zone, and again at this interval.</summary>
    internal static readonly TimeSpan CheckInterval = TimeSpan.FromMinutes(15);

    /// <summary>A name below a route's wildcard has that one's addresses. No public provider has a private name.</summary>
    internal static bool IsWanted(ClusterState state, string host, bool hasOwnServer) =>
        state.RouteIndex.ByHost.ContainsKey(host) && HostNames.AllowsTls(host) && host.Contains('.', StringComparison.Ordinal)
        && (!HostNames.IsPrivate(host) || (hasOwnServer && !host.EndsWith(".localhost", StringComparison.Ordinal)))
        && (HostNames.IsWildcard(host) || HostNames.WildcardFor(host) is not { } wildcard
            || !state.RouteIndex.ByHost.ContainsKey(wildcard));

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
    /// <param name="found">Null for an alias.</param>
    internal static AddressRecords Observe(ClusterState state, AddressRecords records, IReadOnlyList<string>? found, DateTimeOffset now)
    {
        var ours = state.Nodes.Values.SelectMany(PublicAddresses.List).Concat(records.Served).Concat(records.Pending);
        var own = Sorted((found ?? []).Intersect(ours, StringComparer.Ordinal));

        // Whoever points one of the cluster's names elsewhere has taken it back.
        if (found is null || (own.Count < found.Count && (records.Owner != RecordOwner.Cluster || own.Count == 0)))
            return new() { Host = records.Host, Owner = RecordOwner.Other, Served = own };
        if (records.Owner == RecordOwner.Cluster)
        {
            // Without a pending change, the error was that of an earlier lookup.
            var observed = records.Pending.Count > 0 ? records : records with { Error = null };
            return now - records.ChangedAt < CheckInterval ? observed : Correct(observed, own);
        }

        // The addresses may be a wildcard's, so adopted ones are added like new ones.
        return own.Count == 0 || state.Swarm!.Spec.Acme!.DnsRecords == AcmeConfig.AdoptRecords
            ? new() { Host = records.Host, Owner = RecordOwner.Cluster, Pending = own }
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
