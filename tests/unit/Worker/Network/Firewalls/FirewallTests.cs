using System.Collections.Immutable;
using System.Text;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Firewalls;

namespace Orchestrator.Tests.Unit.Worker.Network.Firewalls;

/// <summary>Rule sets as common programs write them, and what becomes of a container's packets.</summary>
public sealed class FirewallTests
{
    private const string Bridge = "or123456babcdef";
    private static readonly FirstPacket Out = FirstPacket.Outbound(Bridge, "eth0");
    private static readonly FirstPacket In = FirstPacket.Published(Bridge, "eth0");

    [Fact]
    public void A_policy_of_an_inet_table_drops_what_no_rule_accepts()
    {
        var firewall = Build(Base("filter", "forward", NftVerdict.Drop, Rule(1, NftVerdict.Accept, Bits(NftField.ConnectionState, 2 | 4))));
        var drop = Assert.Single(firewall.Drops(NftHook.Forward, Out));
        Assert.Equal(("forward", null, true), (drop.Chain.Name, drop.Rule, drop.IsSure));
        Assert.Equal(
            "nft insert rule inet filter forward iifname 'or123456*' accept && nft insert rule inet filter forward oifname 'or123456*' accept",
            FirewallAdvice.Forwarding(firewall, drop, "or123456+"));
        Assert.Empty(firewall.Drops(NftHook.Input, Out));
    }

    [Fact]
    public void An_accept_of_one_table_does_not_help_in_another()
    {
        var open = Base("open", "forward", NftVerdict.Accept, Rule(1, NftVerdict.Accept));
        Assert.Equal("shut", Assert.Single(Build(open, Base("shut", "forward", NftVerdict.Drop)).Drops(NftHook.Forward, Out)).Chain.Table);
    }

    [Fact]
    public void Firewalld_refuses_at_the_end_of_a_chain_whose_policy_accepts()
    {
        var firewall = Build(
            Base(
                "firewalld", "filter_FORWARD", NftVerdict.Accept,
                Rule(2, NftVerdict.Accept, Bits(NftField.ConnectionStatus, 32)),
                Rule(3, NftVerdict.Drop, Bits(NftField.ConnectionState, 1)),
                Jump(4, NftVerdict.Jump, "zones"), Rule(5, NftVerdict.Drop)),
            Chain("firewalld", "zones", Jump(6, NftVerdict.Goto, "public", Input("eth0\0"))),
            Chain("firewalld", "public", Rule(7, NftVerdict.Drop)));
        var drop = Assert.Single(firewall.Drops(NftHook.Forward, Out));
        Assert.Equal(("filter_FORWARD", 5ul), (drop.Chain.Name, drop.Rule));
        Assert.Equal("firewall-cmd --permanent --zone=trusted --change-interface=or123456+ && firewall-cmd --reload",
            FirewallAdvice.Forwarding(firewall, drop, "or123456+"));
        Assert.Empty(firewall.Drops(NftHook.Forward, In)); // it accepts what was rewritten
        var other = Assert.Single(firewall.Drops(NftHook.Forward, In with { IsRewritten = false }));
        Assert.Equal(("public", 7ul), (other.Chain.Name, other.Rule));
    }

    [Fact]
    public void A_rule_for_certain_packets_does_not_count_and_one_for_the_containers_does()
    {
        Assert.Empty(Drops(NftVerdict.Accept, Rule(1, NftVerdict.Drop, NftCondition.Unknown)));
        Assert.False(Assert.Single(Drops(NftVerdict.Drop, Rule(1, NftVerdict.Accept, NftCondition.Unknown))).IsSure);
        Assert.Empty(Drops(NftVerdict.Drop, Rule(1, NftVerdict.Accept, Input("or123456"))));
        Assert.Single(Drops(NftVerdict.Drop, Rule(1, NftVerdict.Accept, Input("or123456\0"))));
    }

    [Theory]
    [InlineData(NftVerdict.Drop, true)]
    [InlineData(NftVerdict.Return, true)]
    [InlineData(NftVerdict.Accept, false)]
    public void A_jump_for_certain_packets_makes_a_drop_unsure_only_if_its_chain_can_accept(NftVerdict below, bool isSure) => Assert.Equal(
        isSure,
        Assert.Single(Build(
            Base("filter", "forward", NftVerdict.Drop, Jump(1, NftVerdict.Jump, "below", NftCondition.Unknown)),
            Chain("filter", "below", Rule(2, below))).Drops(NftHook.Forward, Out)).IsSure);

    [Fact]
    public void A_return_for_certain_packets_makes_the_drop_after_it_unsure() => Assert.False(
        Assert.Single(Drops(NftVerdict.Accept, Rule(1, NftVerdict.Return, NftCondition.Unknown), Rule(2, NftVerdict.Drop))).IsSure);

    [Theory]
    [InlineData(9, false)]
    [InlineData(10, true)]
    [InlineData(20, true)]
    [InlineData(29, true)]
    [InlineData(30, false)]
    [InlineData(255, true)]
    public void A_set_of_intervals_holds_each_from_its_first_key_up_to_its_end(byte key, bool isMember)
    {
        var set = new NftSet(
            HasIntervals: true, [new([200]), new([30], EndsInterval: true), new([20], EndsInterval: true), new([20]), new([10])]);
        Assert.Equal(isMember, set.Lookup([key]) is not null);
    }

    private static IReadOnlyList<FirewallDrop> Drops(NftVerdict policy, params ImmutableArray<NftRuleInfo> rules) =>
        Build(Base("filter", "forward", policy, rules)).Drops(NftHook.Forward, Out);

    private static Firewall Build(params ImmutableArray<(NftChainInfo Chain, IReadOnlyList<NftRuleInfo> Rules)> chains) =>
        new(chains.Select(one => one.Chain), chain => chains.First(one => one.Chain == chain).Rules, (_, _) => null);

    private static (NftChainInfo, IReadOnlyList<NftRuleInfo>) Base(
        string table, string name, NftVerdict policy, params ImmutableArray<NftRuleInfo> rules) =>
        (new(NftFamily.Inet, table, name, NftHook.Forward, policy), rules);

    private static (NftChainInfo, IReadOnlyList<NftRuleInfo>) Chain(string table, string name, params ImmutableArray<NftRuleInfo> rules) =>
        (new(NftFamily.Inet, table, name, null, null), rules);

    private static NftRuleInfo Rule(ulong handle, NftVerdict verdict, params ImmutableArray<NftCondition> conditions) =>
        new(handle, "", conditions, verdict, "");

    private static NftRuleInfo Jump(ulong handle, NftVerdict verdict, string target, params ImmutableArray<NftCondition> conditions) =>
        new(handle, "", conditions, verdict, target);

    private static NftCondition Bits(NftField field, byte bits) =>
        new(field, Negated: true, new NftRange([0, 0, 0, 0])) { Mask = [bits, 0, 0, 0] };

    private static NftCondition Input(string name) =>
        new(NftField.InputName, Negated: false, new NftRange([.. Encoding.ASCII.GetBytes(name)]));
}
