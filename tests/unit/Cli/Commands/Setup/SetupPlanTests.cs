using Orchestrator.Cli.Client.Contexts;
using Orchestrator.Cli.Commands.Releases;
using Orchestrator.Cli.Commands.Setup;
using Orchestrator.Cli.Commands.Setup.Firewalls;

namespace Orchestrator.Tests.Unit.Cli.Commands.Setup;

public sealed class SetupPlanTests
{
    [Fact]
    public void The_plan_shows_every_change()
    {
        var plan = InNetwork().Plan("a b");
        Assert.Equal("""
            Create a new cluster of 2 servers.
            The servers share a private network.

            a: a, Linux 6.1.0, x86_64, 8 GiB free
              install orch.deb
              open in ufw: 2377/tcp, 4789/udp, esp from 10.0.0.2; 80/tcp, 443/tcp from everywhere
              start the cluster as a manager at 10.0.0.1, on the link eth1
              add the label orch.public-address=203.0.113.1

            b: b, Linux 6.1.0, x86_64, 8 GiB free
              install orch.deb
              open in ufw: 2377/tcp, 4789/udp, esp from 10.0.0.1; 80/tcp, 443/tcp from everywhere
              join as a worker at 10.0.0.2, on the link eth1
              add the label orch.public-address=203.0.113.2

            Save the context orch (ssh://a), and make it current for orch.
            """, string.Join('\n', SetupText.Plan(plan, new(), ContextPlan.Create(plan, new(), [], null))));
    }

    [Theory]
    [InlineData(false, "native")]
    [InlineData(true, "portable")]
    public void The_plan_names_the_form_of_a_program_and_the_way_from_the_portable_to_the_native_one(bool isPortable, string form)
    {
        var hosting = new FakeHosting(new FakeServer("a", "203.0.113.1 eth0"))
        {
            Release = [new("orch-linux-x64", null, "x86_64", "a", "a") { Form = isPortable ? ProgramForm.Portable : ProgramForm.Native }],
        };
        var lines = SetupText.Plan(hosting.Plan("a"), new(), null).ToList();
        Assert.Contains($"  install the {form} program orch-linux-x64", lines);
        Assert.Equal(isPortable, lines.Contains("  dotnet publish src/Client -o build/bin -p:Native=true -p:Servers=x64"));
    }

    [Theory]
    [InlineData("203.0.113.1 eth0,2001:db8::1 eth0", null, "203.0.113.1")]
    [InlineData("2001:db8::1 eth0", null, "2001:db8::1")]
    [InlineData("10.0.0.1 eth0", "198.51.100.1", "198.51.100.1")]
    [InlineData("10.0.0.1 eth0", "10.0.0.1", null)]
    public void A_node_gets_the_public_address_of_its_link_or_of_its_login(string links, string? resolved, string? expected)
    {
        var hosting = new FakeHosting(new FakeServer("a", links.Split(',')) { Resolved = resolved });
        Assert.Equal(expected, PublicAddresses(hosting.Plan("a")).Single());
    }

    [Fact]
    public void A_login_address_that_servers_share_is_no_public_address_of_theirs()
    {
        var hosting = new FakeHosting(
            new FakeServer("a", "10.0.0.1 eth0 one") { Resolved = "198.51.100.1" },
            new FakeServer("b", "10.0.0.2 eth0 one") { Resolved = "198.51.100.1" });
        Assert.Equal([null, null], PublicAddresses(hosting.Plan("a b")));
    }

    [Fact]
    public void A_successor_gets_its_own_public_address()
    {
        var hosting = InNetwork();
        hosting.Run("a b");
        var plan = hosting.Plan("c", new(new()) { Replaced = hosting.Plan("a").State.Nodes[1] });
        Assert.Equal("203.0.113.3", PublicAddresses(plan).First());
    }

    [Theory]
    [InlineData(true, "a b c d e")]
    [InlineData(false, "a b c d")]
    [InlineData(true, "a", "b c")]
    [InlineData(false, "a", "a b c")]
    [InlineData(false, "a b", "c")]
    [InlineData(true, "a b c", "d e")]
    public void A_repeat_after_any_step_leads_to_the_same_cluster_and_then_changes_nothing(bool isPrivate, params string[] runs)
    {
        var uninterrupted = Prepare();
        for (var step = uninterrupted.Run(runs[^1]) - 1; step >= 0; step--)
        {
            var hosting = Prepare();
            hosting.Run(runs[^1], maxSteps: step);
            hosting.Run(runs[^1]);
            Assert.Equal(uninterrupted.Summary, hosting.Summary);
            Assert.True(hosting.Plan(runs[^1]).IsEmpty);
        }

        Assert.Equal(!isPrivate, uninterrupted.Swarm!.Spec.WireGuard is { Enabled: true });

        FakeHosting Prepare()
        {
            var hosting = isPrivate ? InNetwork() : AtProviders();
            foreach (var earlier in runs[..^1])
                hosting.Run(earlier);
            return hosting;
        }
    }

    [Theory]
    [InlineData("a", null, "a")]
    [InlineData("a b", null, "a")]
    [InlineData("a b c d", null, "a b c")]
    [InlineData("c a b", 1, "c")]
    [InlineData("a b c d e", 5, "a b c d e")]
    public void The_first_servers_become_an_odd_number_of_managers(string names, int? managers, string expected) => Assert.Equal(
        expected, string.Join(' ', InNetwork().Plan(names, new(new()) { Managers = managers }).Servers
            .Where(c => c.IsManager).Select(c => c.Server.Name)));

    [Fact]
    public void A_third_server_makes_three_managers_but_a_larger_cluster_keeps_its_number()
    {
        var (growing, chosen) = (InNetwork(), InNetwork());
        foreach (var name in (string[])["a", "b", "c"])
            growing.Run(name);
        Assert.Equal("a manager 10.0.0.1, b manager 10.0.0.2, c manager 10.0.0.3", growing.Nodes);
        Assert.Contains("demote", Assert.Single(growing.Plan("d", new(new()) { Managers = 1 }).Problems), StringComparison.Ordinal);
        Assert.Contains("only 4", Assert.Single(growing.Plan("d", new(new()) { Managers = 5 }).Problems), StringComparison.Ordinal);

        chosen.Run("a b c", new(new()) { Managers = 1 });
        chosen.Run("d");
        Assert.Equal("a manager 10.0.0.1, b worker 10.0.0.2, c worker 10.0.0.3, d worker 10.0.0.4", chosen.Nodes);
    }

    [Fact]
    public void Nodes_that_are_not_named_admit_a_new_server_or_are_reported()
    {
        var hosting = InNetwork();
        hosting.Run("a b c");
        hosting["c"].HasLogin = false;
        var plan = hosting.Plan("d");
        Assert.All(plan.Servers.Skip(1), changes =>
            Assert.Equal("2377/tcp, 4789/udp, esp from 10.0.0.4", FirewallRule.Describe(Assert.Single(changes.Firewalls).Opened)));
        Assert.Equal(3, plan.Servers.Count);
        Assert.Matches("^c: setup cannot log in .* esp from 10.0.0.4$", Assert.Single(plan.Warnings));
    }

    [Fact]
    public void All_problems_of_all_servers_are_named_at_once()
    {
        var hosting = new FakeHosting(
            new("a", "203.0.113.1 eth0"),
            new("b", "203.0.113.2 eth0") { Hostname = "A", Facts = "dockerswarm=yes\nbusy=4789/udp\n" },
            new("c", "203.0.113.3 eth0") { ClockOffset = TimeSpan.FromMinutes(-7) },
            new("f", "203.0.113.6 eth0") { Facts = "lacks=tar\n" },
            new("d", "203.0.113.4 eth0") { Facts = "member=yes\n" },
            new("e", "203.0.113.5 eth0") { Facts = "ufw=deny any 2377 0.0.0.0/0 any 0.0.0.0/0 in\n" });
        var problems = string.Join('\n', hosting.Plan("a b c d e f").Problems);
        foreach (var expected in (string[])["b: a has the host name A", "b: .*Docker's Swarm", "b: .*4789/udp", "c: .* by 7 minutes",
            "f: .*install tar", "d: .*daemon is not running", "e: a rule in ufw denies 2377/tcp"])
            Assert.Matches(expected, problems);
        Assert.Contains("a: it is the same machine as a: specify each server once", hosting.Plan("a a").Problems);
    }

    [Fact]
    public void A_context_of_another_cluster_is_not_overwritten()
    {
        var plan = new FakeHosting(new FakeServer("a", "203.0.113.1 eth0") { Hostname = "web1.example" }).Plan("a");
        EngineContext other = new([]) { Name = "web1", Host = "ssh://elsewhere" }, own = new([]) { Name = "shop", Host = "ssh://a" };
        Assert.Equal(new("web1-2", "ssh://a", true), ContextPlan.Create(plan, new(), [other], "web1"));
        Assert.Equal(new("shop", null, false), ContextPlan.Create(plan, new(), [other, own], "shop"));
        Assert.Equal(new("staging", "ssh://a", true), ContextPlan.Create(plan, new() { NewName = "staging" }, [other, own], "shop"));
        Assert.Null(ContextPlan.Create(plan, new() { IsExplicit = true }, [], null));
        var onServer = plan with { State = plan.State with { Servers = [plan.State.Servers[0] with { IsLocal = true }] } };
        Assert.Null(ContextPlan.Create(onServer, new(), [], null));
    }

    private static IEnumerable<string?> PublicAddresses(SetupPlan plan) =>
        plan.Servers.Select(changes => changes.Labels.GetValueOrDefault("orch.public-address"));

    private static FakeHosting InNetwork() => Five(number => "one");

    private static FakeHosting AtProviders() => Five(number => $"provider{number}");

    private static FakeHosting Five(Func<int, string> network) => new([
        .. Enumerable.Range(1, 5)
            .Select(n => new FakeServer($"{(char)('a' + n - 1)}", $"203.0.113.{n} eth0", $"10.0.0.{n} eth1 {network(n)}")),
    ]);
}
