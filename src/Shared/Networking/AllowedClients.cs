using System.Net;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Networking;

/// <summary>The entries of a published port's <c>allow</c>: addresses, ranges and <see cref="Private"/>.</summary>
/// <remarks>
/// A range stands for machines, and admits no container: staging would else be admitted with an office whose range has the nodes, or
/// happens to have the subnet of a network.
/// </remarks>
public static class AllowedClients
{
    /// <summary>The private ranges, and the cluster's nodes and containers.</summary>
    public const string Private = "private";

    /// <summary>The rules that the addresses <c>0.0.0.0</c> and <c>[::]</c> give a port. A spec has no such address.</summary>
    public const string AllIpv4 = "0.0.0.0/0", AllIpv6 = "::/0";

    /// <summary>
    /// SQL Server, Oracle, etcd, MySQL, PostgreSQL, CouchDB, Redis, PgBouncer, Neo4j, Cassandra, Elasticsearch, Memcached, CockroachDB,
    /// Sentinel, MongoDB, and MySQL's X protocol.
    /// </summary>
    private static readonly int[] DatabasePorts =
        [1433, 1521, 2379, 3306, 5432, 5984, 6379, 6432, 7687, 9042, 9200, 11211, 26257, 26379, 27017, 33060];

    /// <summary>For a port whose text has neither an address nor <c>allow</c>.</summary>
    public static PortConfig WithDefault(PortConfig port) => NeedsAddressToOpen(port) ? port with { Allow = [Private] } : port;

    public static bool HasDefault(PortConfig port) => port.Allow is [Private] && NeedsAddressToOpen(port);

    public static bool HasOneFamily(PortConfig port) => port.Allow is [AllIpv4 or AllIpv6] && string.IsNullOrEmpty(port.HostIp);

    /// <summary>Whether the port has an <c>allow</c> that follows from its number or from its address.</summary>
    public static bool IsImplied(PortConfig port) => HasDefault(port) || HasOneFamily(port);

    public static bool IsStated(PortConfig port) => port.Allow.Count > 0 && !IsImplied(port);

    public static bool NeedsAddressToOpen(PortConfig port) =>
        DatabasePorts.Contains(port.TargetPort) && !port.IsChosenByNode && string.IsNullOrEmpty(port.HostIp);

    /// <summary>The problem of an entry; null if it is valid.</summary>
    public static string? Check(string entry) => entry == Private || AddressText.TryReadRange(entry, out _)
        ? null
        : $"'{entry}' is not an address such as 203.0.113.7, a range such as 10.8.0.0/16, or \"{Private}\"";

    public static IEnumerable<IPNetwork> ListRanges(IEnumerable<string> entries) => entries.SelectMany(entry =>
        entry == Private ? AddressScope.PrivateRanges : AddressText.TryReadRange(entry, out var range) ? [range] : []);

    public static bool AdmitsAll(IEnumerable<string> entries) => entries.Any(entry => entry.EndsWith("/0", StringComparison.Ordinal));
}
