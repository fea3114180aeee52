using System.Buffers.Binary;
using System.Net;
using Orchestrator.Linux.Netlink;
using Orchestrator.Shared.Model.Networking;

namespace Orchestrator.Worker.Network.Firewalls.Denials;

/// <summary>Finds the ports that a firewall denies to a client that none of its rules names.</summary>
/// <param name="stranger">That client's packet, without a source. Its protocol and port are replaced.</param>
internal sealed class DeniedPortFinder(IReadOnlyList<DenialChain> chains, FirstPacket stranger)
{
    /// <summary>The result is a part of the node's record.</summary>
    private const int MaxRanges = 64;

    private readonly List<DenialRule> rules =
        [.. chains.Where(chain => chain.Family == stranger.Family).SelectMany(chain => chain.AllRules)];

    internal List<DeniedPorts> List() => [.. DenialChain.Protocols.SelectMany(List).Take(MaxRanges)];

    internal List<DeniedPorts> List(byte protocol)
    {
        // All ports from one edge up to the next get the same verdicts.
        var edges = rules.SelectMany(rule => rule.Conditions).Where(condition => condition.Field == NftField.DestinationPort)
            .SelectMany(condition => condition.Ranges).SelectMany(range => new[] { ToPort(range.First), ToPort(range.Last) + 1 })
            .Concat([1, ushort.MaxValue + 1]).Where(port => port > 0).Distinct().Order().ToList();
        List<DeniedPorts> found = [];
        foreach (var (first, next) in edges.Zip(edges.Skip(1)))
        {
            var packet = stranger with { Protocol = protocol, Port = first };
            if (!IsDenied(packet))
                continue;
            var ports = new DeniedPorts(protocol == NftExpressions.Tcp ? "tcp" : "udp", first, next - 1)
            {
                IsForwarded = stranger.Output.Length > 0,
                HasExceptions = ListNamedClients().Any(client => !IsDenied(packet with { Source = client })),
            };
            if (found is [.., var before] && before.Last + 1 == first && before.HasExceptions == ports.HasExceptions)
                found[^1] = before with { Last = ports.Last };
            else
                found.Add(ports);
        }

        return found;
    }

    private static int ToPort(IEnumerable<byte> value) => BinaryPrimitives.ReadUInt16BigEndian([.. value]);

    private bool IsDenied(FirstPacket packet) => chains.Any(chain => chain.Find(packet) is not null);

    /// <summary>One address of each range for which a rule may make an exception.</summary>
    private IEnumerable<IPAddress> ListNamedClients() =>
        from rule in rules
        from condition in rule.Conditions
        where condition.Field == NftField.SourceAddress && (condition.Negated || rule.Verdict != NftVerdict.Drop)
        from range in condition.Ranges
        select new IPAddress(range.First.AsSpan());
}
