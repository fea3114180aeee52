using System.Net;
using System.Net.Sockets;
using System.Text;
using DnsClient;
using DnsClient.Protocol;
using Orchestrator.Manager.Routes.State.Certificates;

namespace Orchestrator.Manager.Routes.DnsRecords;

/// <summary>A zone, and the addresses of its own name servers.</summary>
internal sealed record DnsZone(string Name, IReadOnlyList<IPEndPoint> Servers);

/// <summary>The values that one of a zone's servers has for a name.</summary>
/// <param name="Alias">The target of the name's CNAME record.</param>
internal sealed record ServedValues(IPEndPoint Server, string? Alias, IReadOnlyList<string> Values);

/// <summary>Asks DNS. Nothing is cached. Names have no final dot.</summary>
/// <param name="resolvers">They are asked in this order.</param>
internal sealed class ZoneLookup(IReadOnlyList<IPEndPoint> resolvers)
{
    private const int MaxAliases = 8, MaxServers = 13;

    /// <summary>The port of the zones' own servers.</summary>
    internal int ServerPort { get; init; } = 53;

    /// <summary>A server that takes updates knows its zones, also those that no resolver knows.</summary>
    internal static ZoneLookup For(ProviderLogin login) => new(
    [
        .. login.Server is { } own ? [own.Address] : Array.Empty<IPEndPoint>(),
        .. login.Resolvers.Count > 0 ? login.Resolvers : ReadHostResolvers(),
    ]);

    /// <summary>The name at the end of the name's CNAME records.</summary>
    /// <exception cref="DnsException">No resolver responds.</exception>
    internal async Task<string> FollowAsync(string name, CancellationToken stop)
    {
        for (var count = 0; count < MaxAliases; count++)
        {
            if ((await ResolveAsync(name, QueryType.CNAME, stop)).Answers.CnameRecords().FirstOrDefault() is not { } alias)
                return name;
            name = Plain(alias.CanonicalName);
        }

        throw new DnsException($"the CNAME records of {name} have no end");
    }

    /// <exception cref="DnsException">No resolver responds, or none knows a zone below the root.</exception>
    internal async Task<DnsZone> FindZoneAsync(string name, CancellationToken stop)
    {
        for (var rest = name; rest.Length > 0; rest = rest.Split('.', 2) is [_, var parent] ? parent : "")
        {
            // The response for an alias is about its target.
            var response = await ResolveAsync(rest, QueryType.SOA, stop);
            if (!response.Answers.CnameRecords().Any() && response.AllRecords.SoaRecords().FirstOrDefault() is { } start
                && Plain(start.DomainName) is { Length: > 0 } zone)
                return new(zone, await FindServersAsync(zone, stop));
        }

        throw new DnsException($"DNS has no zone for {name}");
    }

    /// <summary>One entry for each of the zone's servers that responds for it. A host may lack the route to some, as over IPv6.</summary>
    internal static async Task<List<ServedValues>> ReadAsync(DnsZone zone, string name, RecordType type, CancellationToken stop)
    {
        var responses = await Task.WhenAll(zone.Servers.Select(server => TryAskAsync(server, name, (QueryType)type, stop)));
        return
        [
            .. zone.Servers.Zip(responses).Where(one => one.Second is { Header.HasAuthorityAnswer: true }).Select(one => new ServedValues(
                one.First, one.Second!.Answers.CnameRecords().Select(alias => Plain(alias.CanonicalName)).FirstOrDefault(),
                [.. one.Second.Answers.Select(ValueOf).OfType<string>()])),
        ];
    }

    private static string? ValueOf(DnsResourceRecord record) => record switch
    {
        AddressRecord found => found.Address.ToString(),
        TxtRecord found => string.Concat(found.Text),
        _ => null,
    };

    /// <summary>Names stay in Punycode. DnsClient decodes it: in Value for a record's own name, and in Original for its target.</summary>
    private static string Plain(DnsString name) => (Ascii.IsValid(name.Value) ? name.Value : name.Original).TrimEnd('.').ToLowerInvariant();

    private static IEnumerable<IPEndPoint> ReadHostResolvers() =>
        from line in File.Exists("/etc/resolv.conf") ? File.ReadAllLines("/etc/resolv.conf") : []
        let words = line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)
        where words is ["nameserver", _, ..] && IPAddress.TryParse(words[1], out _)
        select new IPEndPoint(IPAddress.Parse(words[1]), 53);

    /// <summary>Null if the server is silent, fails or refuses.</summary>
    private static async Task<IDnsQueryResponse?> TryAskAsync(IPEndPoint server, string name, QueryType type, CancellationToken stop)
    {
        var client = new LookupClient(new LookupClientOptions(server) { UseCache = false, Timeout = TimeSpan.FromSeconds(2), Retries = 1 });
        try
        {
            var response = await client.QueryAsync(name, type, QueryClass.IN, stop);
            var code = response.Header.ResponseCode;
            return code is DnsHeaderResponseCode.NoError or DnsHeaderResponseCode.NotExistentDomain ? response : null;
        }
        catch (Exception failure) when (failure is DnsResponseException or DnsResponseParseException or SocketException)
        {
            stop.ThrowIfCancellationRequested();
            return null;
        }
    }

    private async Task<IDnsQueryResponse> ResolveAsync(string name, QueryType type, CancellationToken stop) =>
        await TryResolveAsync(name, type, stop) ?? throw new DnsException($"no resolver of the leading manager responds for {name}");

    private async Task<IDnsQueryResponse?> TryResolveAsync(string name, QueryType type, CancellationToken stop)
    {
        foreach (var resolver in resolvers)
        {
            // Any other response is a referral.
            var found = await TryAskAsync(resolver, name, type, stop);
            if (found?.Header is { HasAuthorityAnswer: true } or { RecursionAvailable: true })
                return found;
        }

        return null;
    }

    private async Task<List<IPEndPoint>> FindServersAsync(string zone, CancellationToken stop)
    {
        var names = (await ResolveAsync(zone, QueryType.NS, stop)).Answers.NsRecords().Take(MaxServers).Select(one => Plain(one.NSDName));
        var responses = await Task.WhenAll(
            names.SelectMany(name => new[] { TryResolveAsync(name, QueryType.A, stop), TryResolveAsync(name, QueryType.AAAA, stop) }));
        var addresses = responses.SelectMany(response => response?.Answers.OfType<AddressRecord>() ?? []);
        return [.. addresses.Select(found => new IPEndPoint(found.Address, ServerPort)).Distinct()];
    }
}
