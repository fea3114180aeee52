using System.Collections.Immutable;
using Orchestrator.Linux.Netlink;

namespace Orchestrator.Worker.Network.Firewalls.Denials;

/// <summary>A rule of a firewall, reduced to what decides about a new connection.</summary>
/// <param name="Conditions">All must hold. They have no masks and no sets.</param>
/// <param name="Verdict">Accept, drop, return, or a jump to <see cref="Below"/>.</param>
internal sealed record DenialRule(ImmutableArray<NftCondition> Conditions, NftVerdict Verdict)
{
    internal ImmutableArray<DenialRule> Below { get; init; } = [];

    /// <summary>The firewall's own rule, for a drop.</summary>
    internal FirewallDrop? Origin { get; init; }

    /// <summary>This rule and all below it.</summary>
    internal IEnumerable<DenialRule> All => Below.SelectMany(rule => rule.All).Prepend(this);

    internal bool Denies => All.Any(rule => rule.Verdict == NftVerdict.Drop);

    /// <summary>Differs whenever the effect does. It leaves out the origin's handle, which changes with each reload.</summary>
    internal string Key => $"{string.Join(' ', Conditions.Select(KeyOf))} {Verdict} [{string.Join(';', Below.Select(rule => rule.Key))}]";

    /// <summary>The rule that accepts or drops the packet; null if none does. A property that the packet lacks is in no range.</summary>
    internal static DenialRule? Decide(ImmutableArray<DenialRule> rules, FirstPacket packet)
    {
        foreach (var rule in rules.Where(rule => rule.Conditions.All(condition => Holds(condition, packet))))
        {
            if (rule.Verdict == NftVerdict.Return)
                return null;
            if ((rule.Verdict == NftVerdict.Jump ? Decide(rule.Below, packet) : rule) is { } final)
                return final;
        }

        return null;
    }

    private static bool Holds(NftCondition condition, FirstPacket packet) =>
        (packet.Load(condition.Field) is { } value && condition.Ranges.Any(range => range.Contains(value))) != condition.Negated;

    private static string KeyOf(NftCondition condition) => $"{condition.Field}{(condition.Negated ? "!=" : "=")}" + string.Join(
        ',', condition.Ranges.Select(range => $"{Convert.ToHexString(range.First.AsSpan())}-{Convert.ToHexString(range.Last.AsSpan())}"));
}
