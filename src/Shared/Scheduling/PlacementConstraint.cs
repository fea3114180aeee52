using System.Net;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Scheduling;

/// <summary>A placement constraint: <c>key==value</c> or <c>key!=value</c>. As in Swarm, letter case does not matter in values.</summary>
public sealed record PlacementConstraint(string Key, bool Equal, string Value)
{
    private readonly IPNetwork? addresses = Key == NodeAttributes.Address ? Range(Value) : null;

    /// <summary>Reads a constraint; on failure <paramref name="problem"/> says what is wrong with it.</summary>
    public static PlacementConstraint? Parse(string text, out string problem)
    {
        var unequal = text.IndexOf("!=", StringComparison.Ordinal);
        var equal = text.IndexOf("==", StringComparison.Ordinal);
        var at = unequal < 0 ? equal : equal < 0 ? unequal : Math.Min(equal, unequal);
        if (at < 0)
        {
            problem = $"constraint expected one operator from ==, !=: '{text}'";
            return null;
        }

        var key = text[..at].Trim();
        var value = text[(at + 2)..].Trim();
        if (value.Length == 0 || key.Length == 0)
        {
            problem = $"constraint '{text}' needs a key and a value";
            return null;
        }

        var known = NodeAttributes.Find(key);
        if (known is null)
        {
            problem = $"constraint key '{key}' is unknown: use {NodeAttributes.AllNames}";
            return null;
        }

        if (known == "node.role" && !value.Equals("manager", StringComparison.OrdinalIgnoreCase)
            && !value.Equals("worker", StringComparison.OrdinalIgnoreCase))
        {
            problem = $"constraint '{text}' can never hold: node.role is manager or worker";
            return null;
        }

        if (known == NodeAttributes.Address && Range(value) is null)
        {
            problem = $"constraint '{text}' can never hold: node.ip is an address or a range such as 10.0.0.0/24";
            return null;
        }

        problem = "";
        return new(known, at == equal, value);
    }

    /// <summary>Whether the node satisfies the constraint. A missing label differs from every value.</summary>
    public bool Holds(Node node) => HoldsFor(NodeAttributes.GetValue(node, Key));

    /// <summary>Whether a node with this value of the attribute <see cref="Key"/> satisfies the constraint.</summary>
    public bool HoldsFor(string? value) => Matches(value) == Equal;

    /// <summary>Whether the node satisfies every constraint of a placement. No node satisfies one that cannot be parsed.</summary>
    public static bool AllHold(Placement? placement, Node node) =>
        placement is null || placement.Constraints.All(c => Parse(c, out _) is { } constraint && constraint.Holds(node));

    private bool Matches(string? value) => Key == NodeAttributes.Address
        ? AddressText.TryRead(value ?? "", out var address) && addresses?.Contains(address) == true
        : string.Equals(value, Value, StringComparison.OrdinalIgnoreCase);

    private static IPNetwork? Range(string text) => AddressText.TryRead(text, out var one)
        ? new(one, one.GetAddressBytes().Length * 8)
        : IPNetwork.TryParse(text, out var range) ? range : null;
}
