using System.Buffers.Binary;
using System.Net.Sockets;

namespace Orchestrator.Linux.Netlink;

/// <summary>The action of a routing rule, <c>linux/fib_rules.h</c> FR_ACT_*.</summary>
public enum RuleAction : byte
{
    Lookup = 1,
    Goto = 2,
    Nop = 3,
}

/// <summary>A routing rule, ip-rule(8), as far as orch uses its selectors.</summary>
/// <param name="Target">The table to look up, or the priority to go to.</param>
public sealed record RoutingRule(uint Priority, RuleAction Action, uint Target = 0)
{
    public AddressFamily Family { get; init; } = AddressFamily.InterNetwork;

    /// <summary>0: any mark.</summary>
    public uint Mark { get; init; }

    /// <summary>Empty: any link.</summary>
    public string InputLink { get; init; } = "";

    /// <summary>
    /// Whether the rule's protocol is <c>kernel</c>. systemd-networkd deletes all other rules that are not its own (networkd.conf(5),
    /// <c>ManageForeignRoutingPolicyRules</c>).
    /// </summary>
    public bool IsKernelProtocol { get; init; } = true;
}

/// <summary>Requests and replies about routing rules, rtnetlink(7).</summary>
public static class RoutingRuleMessages
{
    private const ushort NewRule = 32;
    private const ushort DeleteRule = 33;
    private const ushort GetRule = 34;
    private const ushort FraInputName = 3;
    private const ushort FraGoto = 4;
    private const ushort FraPriority = 6;
    private const ushort FraMark = 10;
    private const ushort FraTable = 15;
    private const ushort FraProtocol = 21;
    private const byte ProtocolKernel = 2;
    private const int HeaderLength = 12;

    /// <summary>Fails with EEXIST if the same rule exists.</summary>
    public static void Add(this NetlinkBatch batch, RoutingRule rule)
    {
        batch.Begin($"add routing rule {rule.Priority}", NewRule, NetlinkFlags.Request | NetlinkFlags.Create | NetlinkFlags.Exclusive);
        Selector(batch, rule, (byte)rule.Action);
        if (rule.Action != RuleAction.Nop)
            batch.Attribute(rule.Action == RuleAction.Goto ? FraGoto : FraTable, rule.Target);
        if (rule.IsKernelProtocol)
            batch.Attribute8(FraProtocol, ProtocolKernel);
        batch.End();
    }

    /// <summary>Deletes the first rule with the same priority and selectors, whatever its action.</summary>
    public static void Delete(this NetlinkBatch batch, RoutingRule rule)
    {
        batch.Begin($"delete routing rule {rule.Priority}", DeleteRule, NetlinkFlags.Request);
        Selector(batch, rule, action: 0);
        batch.End();
    }

    public static void Dump(NetlinkBatch batch) => Dump(batch, AddressFamily.InterNetwork);

    public static void Dump(NetlinkBatch batch, AddressFamily family)
    {
        batch.Begin("list routing rules", GetRule, NetlinkFlags.Request | NetlinkFlags.Dump);
        Header(batch, family, action: 0);
        batch.End();
    }

    public static RoutingRule? Parse(NetlinkReader.Message message)
    {
        if (message.Type != NewRule || message.Body.Length < HeaderLength || IpFamilies.FromNumber(message.Body[0]) is not { } family)
            return null;
        var rule = new RoutingRule(0, (RuleAction)message.Body[7]) { Family = family, IsKernelProtocol = false };
        var attributes = new NetlinkReader(message.Body[HeaderLength..]);
        while (attributes.NextAttribute(out var type, out var value))
        {
            var number = value.Length == 4 ? BinaryPrimitives.ReadUInt32LittleEndian(value) : 0;
            rule = type switch
            {
                FraPriority => rule with { Priority = number },
                FraMark => rule with { Mark = number },
                FraTable or FraGoto when number != 0 => rule with { Target = number },
                FraInputName => rule with { InputLink = NetlinkReader.Text(value) },
                FraProtocol => rule with { IsKernelProtocol = value is [ProtocolKernel] },
                _ => rule,
            };
        }

        return rule;
    }

    private static void Selector(NetlinkBatch batch, RoutingRule rule, byte action)
    {
        Header(batch, rule.Family, action);
        batch.Attribute(FraPriority, rule.Priority);
        if (rule.Mark != 0)
            batch.Attribute(FraMark, rule.Mark);
        if (rule.InputLink.Length > 0)
            batch.Attribute(FraInputName, rule.InputLink);
    }

    // struct fib_rule_hdr
    private static void Header(NetlinkBatch batch, AddressFamily family, byte action)
    {
        batch.UInt32(family.Number());
        batch.UInt32((uint)action << 24);
        batch.UInt32(0);
    }
}
