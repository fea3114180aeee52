using Orchestrator.Cli.Commands.Changes;
using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Nodes.Upgrade;
using Orchestrator.Cli.Commands.Releases;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Unit.Cli.Commands.Nodes.Upgrade;

public sealed class UpgradePlanTests
{
    private static readonly RemoteHostFacts Old = new()
    {
        Kernel = "6.1", Machine = "x86_64", Systemd = true, FreeBytes = 1L << 30, Active = true, Version = "0.11.0",
        Digest = "old", Package = PackageFormat.Deb,
    };

    [Fact]
    public void Workers_come_first_and_the_leader_last_and_in_each_group_the_nodes_with_leases_come_last()
    {
        var cluster = Cluster(Manager("a", leads: true), Manager("b"), Manager("c"), Worker("d"), Worker("e")) with
        {
            Volumes = [Volume("db", primary: "d", standby: "a"), Volume("files", primary: "b", standby: "e")],
        };

        var plan = Plan(cluster);

        Assert.Empty(plan.Problems);
        Assert.Equal(["e", "d db", "c", "b files", "a"], plan.Steps.Select(Describe));
        Assert.Contains(
            "If the daemon of d is down for more than 9s, the tasks of db are frozen",
            UpgradePlanText.Render(plan, cluster, "0.12.0", null), StringComparison.Ordinal);
    }

    [Fact]
    public void The_restart_of_the_only_manager_concerns_the_volumes_whose_standby_it_is()
    {
        var cluster = Cluster(Manager("a", leads: true), Worker("b")) with { Volumes = [Volume("db", primary: "b", standby: "a")] };
        Assert.Equal(["b db", "a db"], Plan(cluster).Steps.Select(Describe));
    }

    [Fact]
    public void With_planned_stops_no_task_can_be_frozen()
    {
        var cluster = Cluster(Manager("a", leads: true, "0.12.0"), Worker("b", "0.12.0"), Worker("c")) with
        {
            Volumes = [Volume("db", primary: "b", standby: "a"), Volume("files", primary: "c", standby: "b")],
        };
        Assert.Equal(["b", "c files", "a"], Plan(cluster).Steps.Select(Describe));
    }

    [Fact]
    public void A_node_that_runs_the_release_is_skipped_also_if_no_login_leads_to_it()
    {
        var cluster = Cluster(Manager("a", leads: true, "0.12.0"), Worker("b", "0.12.0"), Worker("c"));

        var plan = Plan(cluster, name => name switch { "a" => Old with { Digest = "new", FreeBytes = 0 }, "b" => null, _ => Old });

        Assert.Empty(plan.Problems);
        Assert.Equal(["a", "b"], plan.Current.Select(target => target.Name));
        Assert.Equal(["c"], plan.Steps.Select(Describe));
    }

    [Fact]
    public void All_problems_are_named_at_once()
    {
        var moving = Volume("db", primary: "a", standby: "b") with { Move = new() { Number = 1, Target = new("b") } };
        var failedRestore = new VolumeRestore { Id = "r", Snapshot = "latest", From = new() { To = "/b", Password = "p" }, Error = "gone" };
        var cluster = Cluster(Manager("a", leads: true), Worker("b", "0.13.0"), Worker("c") with { Status = new() }, Worker("d")) with
        {
            Operations = ReleasedManagers.ListOperations(
                [new() { Name = "shop", DeployState = DeployState.Migrating }, new() { Name = "old", DeployState = DeployState.Failed }],
                [new() { Id = new("web"), Spec = new() { Name = "web" }, UpdateStatus = new() { State = UpdateState.Updating } }],
                [moving, moving with { Name = "kept", Move = null, Restore = failedRestore }]),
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
            "b: an installation of orch is still running there", "b: it runs orch 0.13.0, and cannot be downgraded to 0.12.0",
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

    private static string Describe(UpgradeStep step) => string.Join(' ', step.LeasedVolumes.Prepend(step.Target.Name));

    private static UpgradePlan Plan(UpgradeState cluster, Func<string, RemoteHostFacts?>? facts = null) =>
        Plan(cluster, [.. cluster.Nodes.Select(
            node => new SurveyedNode(node, facts is null ? Old : facts(node.Id.Value)) { Failure = "refused" })]);

    private static UpgradePlan Plan(UpgradeState cluster, SurveyedNode[] chosen) =>
        UpgradePlan.Create(cluster, chosen, [new("orch_0.12.0_amd64.deb", PackageFormat.Deb, "x86_64", "sum", "new")], "0.12.0");

    private static UpgradeState Cluster(params Node[] nodes) => new(new() { Id = "swarm" }, nodes);

    private static Node Worker(string name, string version = "0.11.0") => new()
    {
        Id = new(name), Status = new() { State = NodeState.Ready },
        Description = new() { Hostname = name, Engine = new() { EngineVersion = version } },
    };

    private static Node Manager(string name, bool leads = false, string version = "0.11.0") =>
        Worker(name, version) with { ManagerStatus = new() { Leader = leads, Reachability = Reachability.Reachable } };

    private static OwnedVolume Volume(string name, string primary, string standby) => new()
    {
        Name = name, Id = name, Epoch = 1, Primary = new(primary), Origin = new() { Kind = VolumeOriginKind.Existing },
        Standbys = [new(standby)], Users = [new(new("service"), 1)],
    };
}
