using System.Net;
using Orchestrator.Manager.Access.Dispatch;
using Orchestrator.Manager.Disks.Dispatch;
using Orchestrator.Manager.Oidc.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Floating;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.Users.Api;
using Orchestrator.Manager.Users.State;
using Orchestrator.Manager.Volumes.Dispatch;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Oidc;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Simulation.Advice;
using Orchestrator.Tests.Simulation.Histories;
using Orchestrator.Worker.Network.Access;
using static Orchestrator.Tests.Simulation.Advice.AdviceLab;

namespace Orchestrator.Tests.Simulation.Events;

/// <summary>The features whose decisions the managers make, each with its promise.</summary>
internal static class Features
{
    private const string Address = "192.168.1.50";

    internal static IEnumerable<Feature> All =>
    [
        new("standbys", lab => VolumeCases.DeployAsync(lab, "copies: 1"), lab => HasDataAsync(lab, replicas: 1)) { HasData = true },
        new("moves", BeginMoveAsync, lab => HasDataAsync(lab, replicas: 1)) { HasData = true },
        new("backups", lab => VolumeCases.DeployAsync(lab, "copies: 1, backup: {to: /backups, password: key, schedule: '@hourly'}"), lab =>
        {
            Assert.Equal("@hourly", BackupOfPrimary(lab).Schedule);
            return HasDataAsync(lab, replicas: 1);
        })
        {
            HasData = true, CheckPausedAsync = async lab =>
            {
                Assert.Null(BackupOfPrimary(lab).Schedule);
                Assert.NotEqual(0, (await lab.TryAsync(["volume", "backup", "--detach", Volume])).ExitCode);
            },
        },
        new("shared folders", ShareAsync, lab => HasDataAsync(lab, replicas: 3)) { HasData = true },
        new("project files", SendFilesAsync, Sync(lab => Assert.Equal("hello", Assert.Single(Running(lab)).Read("site/page")))),
        new("floating address", FloatAsync, Sync(MembersTakePart))
        {
            CheckPausedAsync = Sync(lab => Assert.Empty(FloatingNodes.Assign(lab.State, lab.Cluster.Leader.Self).Addresses)),
        },
        new("takeover", PrepareSuccessorsAsync, Sync(HasSuccessors)),
        new("routes", lab => lab.DeployWebAsync("deploy: {replicas: 2}, x-orch: {routes: [{host: shop.example, tls: false, port: 80}]}"),
            Sync(lab => Assert.Equal((1, 2), (lab.State.RouteIndex.ByHost["shop.example"].Count, Running(lab).Count)))),
        new("schedules", ScheduleAsync, async lab => Assert.Equal(3, await CountRunsAsync(lab)))
        {
            CheckPausedAsync = async lab => Assert.Equal(0, await CountRunsAsync(lab)),
        },
        new("autoscaling", lab => lab.DeployWebAsync("x-orch: {autoscale: {min: 2, max: 4, requests: 3/s}, routes: [{host: shop.example, tls: false, port: 80}]}"),
            Sync(lab => Assert.Equal(2, Running(lab).Count))),
        new("quotas", LimitAsync, Sync(NodesKnowTheQuota)),
        new("previews", lab => lab.DeployAsync($"web: {{{Sleeper}}}", flags: "--expire 7d"),
            Sync(lab => Assert.Equal((true, 1), (lab.State.Lifetimes.ContainsKey("app"), Running(lab).Count)))),
        new("who may connect", lab => lab.DeployAsync($"web: {{{Sleeper}}}, db: {{{Sleeper}, x-orch: {{allow: [web]}}}}"), Sync(IsClosed)),
        new("priority", PreemptAsync, Sync(HasItsRoom)),
        new("single sign-on", LogInAsync, Sync(HasItsSession))
        {
            CheckPausedAsync = Sync(lab =>
            {
                Assert.Null(UserAccess.FindUser(lab.State, "token", isToken: true));
                BeginSession(lab);
            }),
        },
    ];

    /// <summary>The containers of the stack <c>app</c> on all hosts that are on, whatever the managers believe.</summary>
    internal static List<SimulatedContainer> Running(AdviceLab lab) =>
    [
        .. lab.Cluster.Hosts.Where(host => host.IsOn).SelectMany(host => host.Containers.Values)
            .Where(container => container.IsRunning && container.Labels[StackSpec.NamespaceLabel] == "app"),
    ];

    private static Func<AdviceLab, Task> Sync(Action<AdviceLab> check) => lab =>
    {
        check(lab);
        return Task.CompletedTask;
    };

    /// <summary>Each task reserves a whole host, and those of a low priority have taken all.</summary>
    private static async Task PreemptAsync(AdviceLab lab)
    {
        const string Whole = "resources: {reservations: {cpus: 1}}";
        foreach (var host in lab.Cluster.Hosts)
            lab.Describe(host.Id.Value, node => node with { Resources = new() { NanoCpus = 1_000_000_000 } });
        var batch = await lab.WriteAsync(
            "batch/compose.yml", $"x-orch: {{priority: low}}\nservices: {{crunch: {{{Sleeper}, deploy: {{replicas: 4, {Whole}}}}}}}");
        await lab.RunAsync($"stack deploy --detach --resolve-image never -c {batch} batch");
        await lab.PassAsync(10);
        await lab.DeployWebAsync($"deploy: {{{Whole}}}");
    }

    /// <summary>The service runs, and the low priority has each other host that takes tasks.</summary>
    private static void HasItsRoom(AdviceLab lab)
    {
        var hosts = lab.Cluster.Hosts.Where(host => host.IsOn && lab.State.Nodes[host.Id].Spec.Availability == NodeAvailability.Active);
        Assert.Single(Running(lab));
        Assert.All(hosts, host => Assert.Single(
            host.Containers.Values, container => container.IsRunning && container.Labels[StackSpec.NamespaceLabel] != "pr1"));
    }

    /// <summary>The table of a new leader closes the database at each of its addresses, and admits each address of its client.</summary>
    private static void IsClosed(AdviceLab lab)
    {
        var directory = new AccessDirectory();
        directory.Follow(ClusterState.Empty, lab.State);
        var policy = new AccessPolicy(directory.Rows.CompareWith(AccessRows.Empty)!.Added);
        var (db, web) = (Assert.Single(AddressesOf("app_db")), Assert.Single(AddressesOf("app_web")));
        Assert.Equal((null, "app_db"), (policy.FindRefusing(web, db)?.Name, policy.FindRefusing(IPAddress.Parse("10.0.0.254"), db)?.Name));

        IEnumerable<IPAddress> AddressesOf(string service) =>
            from task in lab.State.Tasks.OfService(lab.State.ServiceIndex.Named(service)!.Id)
            where task is { DesiredState: TaskState.Running, Status.State: TaskState.Running }
            select IPAddress.Parse(task.NetworksAttachments[0].Addresses[0].Split('/')[0]);
    }

    private static VolumeBackupPolicy BackupOfPrimary(AdviceLab lab) =>
        VolumeAssignments.For(lab.State, lab.Primary.Id).Single(one => one.Volume.Name == Volume).Volume.Policy.Backup!;

    /// <summary>All replicas see the same files, and another node could take them over.</summary>
    private static Task HasDataAsync(AdviceLab lab, int replicas)
    {
        var volume = lab.State.Volumes[Volume];
        var expected = File.Exists(EventTests.EmptiedMark(lab)) ? null : "precious";
        Assert.Equal(Enumerable.Repeat(expected, replicas), Running(lab).Select(one => one.Observe().Files.GetValueOrDefault("data/row")));
        Assert.True(volume is { IsActive: true, Move: null, Reset: null });
        Assert.Equal(NodeState.Ready, lab.State.Nodes[Assert.Single(volume.Standbys.Except([volume.Primary]))].Status.State);
        return Task.CompletedTask;
    }

    /// <summary>The event meets a move that has just begun.</summary>
    private static async Task BeginMoveAsync(AdviceLab lab)
    {
        await VolumeCases.DeployAsync(lab, "copies: 1");
        await lab.RunAsync($"volume move --detach {Volume} host4");
    }

    private static async Task ShareAsync(AdviceLab lab)
    {
        await lab.DeployWebAsync("deploy: {replicas: 3}, volumes: ['data:/app/data']", "volumes: {data: {x-orch: {data: shared, copies: 1}}}");
        await lab.WriteRowAsync();
    }

    private static async Task SendFilesAsync(AdviceLab lab)
    {
        await lab.WriteAsync("project/site/page", "hello");
        await lab.DeployWebAsync("volumes: ['./site:/app/site:ro']");
    }

    private static Task FloatAsync(AdviceLab lab)
    {
        var swarm = lab.State.Swarm!;
        lab.Apply(new UpdateSwarm(swarm.Version.Index, swarm.Spec with { Floating = new() { Addresses = [Address] } }) { At = lab.Now });
        return lab.DeployWebAsync();
    }

    /// <summary>No node of the simulation reports that it holds the address, so each member has to claim it.</summary>
    private static void MembersTakePart(AdviceLab lab) => Assert.All(lab.Cluster.Hosts, host =>
    {
        var assignment = FloatingNodes.Assign(lab.State, host.Id);
        string[] expected = lab.State.Nodes.ContainsKey(host.Id) ? [Address] : [];
        Assert.Equal(expected, assignment.Addresses);
        Assert.Equal(expected, assignment.Claims.Select(claim => claim.Address));
    });

    private static async Task PrepareSuccessorsAsync(AdviceLab lab)
    {
        await lab.DeployWebAsync();
        await lab.RunAsync(TakeoverLabel.Command("host4")["orch ".Length..]);
    }

    /// <summary>The worker is the successor until it is the manager, and the single replica never runs twice.</summary>
    private static void HasSuccessors(AdviceLab lab)
    {
        var manager = lab.Cluster.Leader.Self;
        Assert.Equal(manager.Value == "host4" ? [] : ["host4"], TakeoverRules.ListSuccessors(lab.State, manager).Select(node => node.Id.Value));
        Assert.Single(Running(lab));
    }

    private static Task ScheduleAsync(AdviceLab lab) => lab.DeployAsync(
        $"web: {{{Sleeper}}}, job: {{image: 'localhost:1/app', command: [sh, -c, 'exit 0'], deploy: {{mode: replicated-job}}, "
        + "x-orch: {schedule: '* * * * *'}}");

    private static async Task<int> CountRunsAsync(AdviceLab lab)
    {
        var (began, runs) = (lab.Now, new HashSet<TaskId>());
        while (lab.Now - began < TimeSpan.FromMinutes(3))
        {
            await lab.PassAsync(1);
            runs.UnionWith(lab.State.Tasks.Scan().Where(task => task.ServiceName == "app_job" && task.CreatedAt > began).Select(task => task.Id));
        }

        return runs.Count;
    }

    private static async Task LimitAsync(AdviceLab lab)
    {
        var ann = new UserSpec { Name = "ann", Role = UserRole.Deployer, Stacks = ["app"], Quota = new() { DiskBytes = 1L << 30 } };
        lab.Apply(new CreateUser("ann", ann, new("token", "certificate"), new("ca", "certificate", "key", "key")) { At = lab.Now });
        await lab.DeployWebAsync();
    }

    private static async Task LogInAsync(AdviceLab lab)
    {
        var (swarm, provider) = (lab.State.Swarm!, new OidcConfig { Issuer = "https://id.example", Client = "orch" });
        var spec = swarm.Spec with { Oidc = provider, Proxy = new() { Dashboard = "orch.example" } };
        lab.Apply(new UpdateSwarm(swarm.Version.Index, spec) { At = lab.Now });
        var dev = new UserSpec { Name = "dev", OidcGroup = "developers" };
        lab.Apply(new CreateUser("dev", dev, new("", ""), new("ca", "certificate", "key", "key")) { At = lab.Now });
        BeginSession(lab);
        await lab.DeployWebAsync();
    }

    private static void BeginSession(AdviceLab lab)
    {
        var (version, provider) = (lab.State.Users["dev"].User.Version.Index, lab.State.Swarm!.Spec.Oidc!);
        var session = new UserSession("bob@shop.example", lab.Now + UserSession.Lifetime, "token", "certificate");
        lab.Apply(new BeginSession("dev", version, provider.Registration, session) { At = lab.Now });
    }

    private static void HasItsSession(AdviceLab lab) => Assert.Equal(
        ("orch", "user:dev/bob@shop.example"),
        (lab.State.Swarm!.Spec.Oidc?.Client, UserAccess.FindUser(lab.State, "token", isToken: true)?.CallerName));

    private static void NodesKnowTheQuota(AdviceLab lab)
    {
        Assert.Single(Running(lab));
        Assert.All(lab.State.Nodes.Keys, node => Assert.Equal(
            ["app_web"], DiskQuotaTablePlan.Plan(lab.State, node)!.Single().Stacks.Single().Services));
    }
}
