using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Nodes.Restarts;
using Orchestrator.Cli.Commands.Nodes.Upgrade;
using Orchestrator.Cli.Commands.Releases;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;

namespace Orchestrator.Tests.Unit.Cli.Commands.Nodes.Upgrade;

public sealed class UpgradePlanTests
{
    private static readonly RemoteHostFacts Old = new()
    {
        Kernel = "6.1", Machine = "x86_64", Systemd = true, FreeBytes = 1L << 30, Active = true, Version = "0.15.0",
        Digest = "old", Package = PackageFormat.Deb,
    };

    [Fact]
    public void Workers_come_first_and_the_leader_last()
    {
        var plan = Plan(Cluster(Manager("a", leads: true), Manager("b"), Manager("c"), Worker("d"), Worker("e")));
        Assert.Empty(plan.Problems);
        Assert.Equal(["d", "e", "b", "c", "a"], plan.Steps.Select(Describe));
    }

    [Theory]
    [InlineData("0.14.0", "0.14.0", true)]
    [InlineData("0.15.0", "0.14.0", true)]
    [InlineData("0.15.0", "0.15.0", false)]
    [InlineData("0.16.0", "0.14.0", false)]
    public void A_node_before_the_oldest_release_stops_the_upgrade_until_the_leader_is_past_it(string leader, string worker, bool stops) =>
        Assert.Equal(stops, UpgradePlan.CheckReleases([Manager("a", leads: true, leader), Worker("b", worker)]).Count > 0);

    [Fact]
    public void A_refused_worker_is_upgraded_although_it_is_down_but_a_refused_manager_is_not()
    {
        var (worker, manager) = (Worker("b", "0.13.0") with { Status = new() }, Manager("c", version: "0.13.0") with { Status = new() });
        var cluster = Cluster(Manager("a", leads: true, "0.16.0"), worker, manager);
        Assert.Empty(Plan(cluster, [new(worker, Old)]).Problems);
        Assert.Contains("by hand", Assert.Single(Plan(cluster, [new(manager, Old)]).Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_runs_the_release_is_skipped_also_if_no_login_leads_to_it()
    {
        var cluster = Cluster(Manager("a", leads: true, "0.16.0"), Worker("b", "0.16.0"), Worker("c"));

        var plan = Plan(cluster, name => name switch { "a" => Old with { Digest = "new", FreeBytes = 0 }, "b" => null, _ => Old });

        Assert.Empty(plan.Problems);
        Assert.Equal(["a", "b"], plan.Current.Select(target => target.Name));
        Assert.Equal(["c"], plan.Steps.Select(Describe));
    }

    [Fact]
    public void All_problems_are_named_at_once()
    {
        var cluster = Cluster(Manager("a", leads: true), Worker("b", "0.17.0"), Worker("c") with { Status = new() }, Worker("d")) with
        {
            Operations = [new(OperationKind.Deploy, "shop"), new(OperationKind.Update, "web"), new(OperationKind.Move, "db")],
        };

        var plan = Plan(cluster, name => name switch
        {
            "a" => Old with { FreeBytes = 1 << 20, Active = false },
            "b" => Old with { IsInstalling = true },
            "c" => null,
            _ => Old with { Machine = "aarch64" },
        });

        Assert.Equal(
        [
            "a: its daemon does not run as systemd's orch.service", "a: only 1MiB are free, and 512MiB are needed",
            "b: an installation of orch is still running there", "b: it runs orch 0.17.0, and cannot be downgraded to 0.16.0",
            "c: it is not ready", "c: no ssh login reaches it (refused)",
            "d: its CPU is aarch64, but the release has packages only for x86_64",
            "a deploy of the stack shop is in progress: wait for it to finish",
            "an update of the service web is in progress: wait for it to finish",
            "a move of the volume db is in progress: wait for it to finish",
        ], plan.Problems.Select(problem => string.Join(':', problem.Split(':').Take(2))));
    }

    [Theory]
    [InlineData(3, 1, false)]
    [InlineData(4, 1, false)]
    [InlineData(5, 1, true)]
    [InlineData(5, 2, false)]
    [InlineData(2, 0, true)]
    [InlineData(1, 0, true)]
    public void A_manager_restarts_only_if_the_others_keep_the_majority_or_all_are_there(int managers, int away, bool isAllowed)
    {
        var cluster = Cluster([.. Enumerable.Range(0, managers).Select(n => Manager($"m{n}") with
        {
            ManagerStatus = new() { Reachability = n < away ? Reachability.Unreachable : Reachability.Reachable },
        }), Worker("w")]);

        Assert.Equal(isAllowed, Plan(cluster, [new(cluster.Nodes[managers - 1], Old)]).Problems.Count == 0);
        Assert.Empty(Plan(cluster, [new(cluster.Nodes[^1], Old)]).Problems);
    }

    private static string Describe(UpgradeStep step) => step.Target.Name;

    private static UpgradePlan Plan(RestartState cluster, Func<string, RemoteHostFacts?>? facts = null) =>
        Plan(cluster, [.. cluster.Nodes.Select(
            node => new SurveyedNode(node, facts is null ? Old : facts(node.Id.Value)) { Failure = "refused" })]);

    private static UpgradePlan Plan(RestartState cluster, SurveyedNode[] chosen) =>
        UpgradePlan.Create(cluster, chosen, [new("orch_0.16.0_amd64.deb", PackageFormat.Deb, "x86_64", "sum", "new")], "0.16.0");

    private static RestartState Cluster(params Node[] nodes) => new(new() { Id = "swarm" }, nodes);

    private static Node Worker(string name, string version = "0.15.0") => new()
    {
        Id = new(name), Status = new() { State = NodeState.Ready },
        Description = new() { Hostname = name, Engine = new() { EngineVersion = version } },
    };

    private static Node Manager(string name, bool leads = false, string version = "0.15.0") =>
        Worker(name, version) with { ManagerStatus = new() { Leader = leads, Reachability = Reachability.Reachable } };
}
