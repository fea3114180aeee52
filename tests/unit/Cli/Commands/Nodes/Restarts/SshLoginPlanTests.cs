using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Nodes.Restarts;

namespace Orchestrator.Tests.Unit.Cli.Commands.Nodes.Restarts;

public sealed class SshLoginPlanTests
{
    [Theory]
    [InlineData("ssh://me@gate", null, "203.0.113.5", "me@203.0.113.5")]
    [InlineData("ssh://me@gate", null, "10.0.0.5", "me@10.0.0.5 via me@gate, me@10.0.0.5")]
    [InlineData("ssh://gate", null, "fd00::5", "[fd00::5] via gate, [fd00::5]")]
    [InlineData("ssh://me@gate:2222", null, "100.64.0.5",
        "me@100.64.0.5:2222 via me@gate:2222, me@100.64.0.5 via me@gate:2222, me@100.64.0.5:2222, me@100.64.0.5")]
    [InlineData("ssh://me@gate", "admin@db.example:22", "10.0.0.5", "admin@db.example:22, admin@10.0.0.5 via me@gate, admin@10.0.0.5")]
    [InlineData("ssh://me@gate", "root@10.0.0.5", "10.0.0.5", "root@10.0.0.5, root@10.0.0.5 via me@gate")]
    [InlineData(null, null, "10.0.0.5", "10.0.0.5")]
    [InlineData(null, null, "-oProxyCommand=id", "")]
    public void The_label_comes_before_the_address_and_private_addresses_are_reached_through_the_context(
        string? context, string? label, string address, string logins) =>
        Assert.Equal(logins, string.Join(", ", Plan(context).For(new("other", address) { Label = label })));

    [Theory]
    [InlineData("-oProxyCommand=id")]
    [InlineData("-F")]
    [InlineData("-l@host")]
    [InlineData("root@-host")]
    [InlineData("a$(id)@host")]
    [InlineData("a%60id%60@host")]
    [InlineData("root@host\nother")]
    [InlineData("root@host/run/other.sock")]
    [InlineData("@")]
    [InlineData("")]
    public void A_label_that_is_no_plain_login_is_not_used(string label) =>
        Assert.Equal([new("203.0.113.5")], Plan(null).For(new("other", "203.0.113.5") { Label = label }));

    [Fact]
    public void The_contexts_own_node_is_reached_as_the_context_is_unless_the_user_gives_a_login()
    {
        var (plan, node) = (Plan("ssh://me@gate:2222/run/own.sock"), new LoginTarget("own", "10.0.0.1") { Label = "root@elsewhere" });
        Assert.Equal([new("me@gate:2222") { Socket = "/run/own.sock" }], plan.For(node));
        Assert.Equal([new("root@10.1.1.1")], plan.For(node with { Given = "root@10.1.1.1" }));
    }

    private static SshLoginPlan Plan(string? context) => new(context is null ? null : SshAddress.Parse(context), "own");
}
