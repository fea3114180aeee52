using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Network.Tracing;

/// <summary>Looks up a name as a program in the namespace would: in the hosts file, then at the servers of its resolv.conf.</summary>
internal sealed class NameProbe(ProbeSockets sockets)
{
    private const int Port = 53;

    /// <summary>The limits of the C libraries.</summary>
    private const int MaxServers = 3;
    private const int MaxCandidates = 7;

    internal async Task<NameLookup> LookUpAsync(string name, ProbeOrigin origin, CancellationToken stop)
    {
        if (NameQuestion.FromHostsFile(origin.Hosts, name) is { Count: > 0 } listed)
            return new(LookupOutcome.Found, "/etc/hosts") { Addresses = listed };
        var resolver = ResolverFile.Parse(origin.ResolvConf);
        var lookup = new NameLookup(LookupOutcome.NoResponse, "/etc/resolv.conf, which names no server");
        foreach (var server in resolver.Servers.Take(MaxServers))
        {
            lookup = await AskAsync(server, NameQuestion.Candidates(name, resolver).Take(MaxCandidates), stop);
            if (lookup.Outcome is not (LookupOutcome.NoResponse or LookupOutcome.UpstreamFailed))
                break;
        }

        return lookup;
    }

    private async Task<NameLookup> AskAsync(IPAddress server, IEnumerable<string> names, CancellationToken stop)
    {
        var source = $"the DNS at {server}";
        var outcomes = new List<LookupOutcome>();
        foreach (var name in names)
        {
            var results = await Task.WhenAll(
                QueryAsync(server, name, NameQuestion.TypeA, stop), QueryAsync(server, name, NameQuestion.TypeAaaa, stop));
            if (results.SelectMany(result => result.Addresses).ToList() is { Count: > 0 } addresses)
                return new(LookupOutcome.Found, source) { Addresses = addresses };
            outcomes.Add(results[0].Outcome);
            if (results[0].Outcome == LookupOutcome.NoResponse)
                return new(await IsWaitingForUpstreamAsync(server, stop) ? LookupOutcome.UpstreamFailed : LookupOutcome.NoResponse, source);
        }

        return new(outcomes.Contains(LookupOutcome.NoAddress) ? LookupOutcome.NoAddress : outcomes[0], source);
    }

    /// <summary>The embedded resolver responds to a query without a question itself, with an error.</summary>
    private async Task<bool> IsWaitingForUpstreamAsync(IPAddress server, CancellationToken stop) =>
        server.Equals(DnsRules.Address) && await ExchangeAsync(server, new byte[NameQuestion.HeaderLength], stop) is not null;

    private async Task<(LookupOutcome Outcome, List<string> Addresses)> QueryAsync(
        IPAddress server, string name, ushort type, CancellationToken stop)
    {
        var query = NameQuestion.Write((ushort)RandomNumberGenerator.GetInt32(ushort.MaxValue), name, type);
        return await ExchangeAsync(server, query, stop) is { } response
            ? NameQuestion.Read(response, query.Length)
            : (LookupOutcome.NoResponse, new List<string>());
    }

    private async Task<byte[]?> ExchangeAsync(IPAddress server, byte[] query, CancellationToken stop)
    {
        var (target, response, length) = (new IPEndPoint(server, Port), new byte[4096], 0);
        var attempt = await sockets.AttemptAsync(target, SocketType.Dgram, ProtocolType.Udp, async (socket, limit) =>
        {
            await socket.ConnectAsync(target, limit);
            await socket.SendAsync(query.AsMemory(), limit);
            while (length < NameQuestion.HeaderLength || response[0] != query[0] || response[1] != query[1])
                length = await socket.ReceiveAsync(response.AsMemory(), limit);
        }, stop);
        return attempt.Outcome == AttemptOutcome.Connected ? response[..length] : null;
    }
}
