using System.Buffers.Binary;
using Orchestrator.Manager.Images;
using Orchestrator.Manager.Leadership;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Images;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Tests.Simulation.Control;
using Orchestrator.Tests.Simulation.Liveness;
using Orchestrator.Worker.Images;

namespace Orchestrator.Tests.Simulation.Images;

/// <summary>A drained manager and six workers. A download takes 10 s, from the registry or from a node.</summary>
public sealed class PullTests
{
    private static readonly string Image = "images.example/app:1@sha256:" + new string('1', 64);
    private static readonly RegistryAuth Ann = new() { Username = "ann", Password = "the-password" };

    private readonly World world = new();
    private readonly LeaderContext leader;
    private readonly HashSet<NodeId> disks = [];
    private readonly List<NodeId> pulls = [];
    private TimeSpan firstPull = TimeSpan.FromSeconds(10);
    private RegistryAuth? validLogin;
    private bool isPrivate;
    private ulong counter;

    public PullTests()
    {
        var (cluster, log) = (new Cluster(1), new SharedLog(world.Time, new(1)));
        var seat = log.Join(new(1), cluster);
        cluster.ProposeThrough(seat);
        log.Elect(seat);
        leader = new(cluster, world.Time, new RecordingLogger<LeaderLoop>());
        var manager = Sites.Node(1);
        manager = manager with { Spec = manager.Spec with { Availability = NodeAvailability.Drain } };
        Do(new InitSwarm(new() { Id = "swarm" }, manager) { At = Now });
        foreach (var number in Enumerable.Range(2, 6))
            Do(new JoinNode(Sites.Node(number)) { At = Now });
        Start(new ControlLoop(leader, new(bytes => BinaryPrimitives.WriteUInt64BigEndian(bytes[^8..], ++counter))).RunAsync);
    }

    private DateTimeOffset Now => world.Time.GetUtcNow();

    private ClusterState State => leader.Cluster.Current;

    private int Prepared => State.Tasks.Scan().Count(task => task.Status.State == TaskState.Ready);

    [Fact]
    public void Six_nodes_that_need_an_image_pull_it_once()
    {
        StartImageLoop();
        Deploy(replicas: 6);
        RunFor(60);
        Assert.Equal((1, 6), (pulls.Count, Prepared));
        Assert.InRange(State.Images[Image].Holders.Count, 2, 6);
    }

    [Theory]
    [InlineData(false, 160)]
    [InlineData(true, 40)]
    public void One_node_takes_over_from_one_that_is_slow_or_down(bool isDown, int seconds)
    {
        firstPull = TimeSpan.FromDays(1);
        Deploy(replicas: 6);
        RunFor(20);
        var first = Assert.Single(pulls);
        if (isDown)
            Do(new SetNodeState(first, NodeState.Down, "silent", Now) { At = Now });
        RunFor(seconds);
        Assert.Equal((2, 5), (pulls.Count, Prepared));
    }

    [Fact]
    public void The_login_of_a_deploy_serves_a_later_task_under_a_new_leader_and_is_not_stored()
    {
        (isPrivate, validLogin, firstPull) = (true, Ann, TimeSpan.FromDays(1));
        var deploy = new DeployPulls(leader.Cluster, Sites.Node(1).Id, node => new NodeDisk(this, node), world.Time);
        var change = new ChangeImages([Spec(0)], _ => Ann, () => Task.CompletedTask);
        Assert.Empty(world.Run(() => deploy.RunAsync(change, CancellationToken.None), TimeSpan.FromMinutes(3)));
        validLogin = null;
        Deploy(replicas: 0);
        StartImageLoop();
        RunFor(30);
        Assert.Equal((true, 2), (State.Images[Image].IsPrivate, State.Images[Image].Holders.Count));

        Do(new SetNodeState(pulls[1], NodeState.Down, "silent", Now) { At = Now });
        var service = State.Services.Values.Single();
        Do(new UpdateService(service.Id, service.Version.Index, Spec(5)) { At = Now });
        StartTasks();
        RunFor(60);
        Assert.Equal((2, 5), (pulls.Count, Prepared));
        Assert.Empty(State.RegistryLogins);
    }

    private static ServiceSpec Spec(ulong replicas) => new()
    {
        Name = "app", Mode = new() { Replicated = new() { Replicas = replicas } },
        TaskTemplate = new() { ContainerSpec = new() { Image = Image } },
    };

    private void StartImageLoop() => Start(new ImageCopyLoop(leader, node => new NodeDisk(this, node)).RunAsync);

    private void Deploy(ulong replicas)
    {
        Do(new CreateService(new("app"), Spec(replicas)) { At = Now });
        StartTasks();
    }

    private void StartTasks()
    {
        RunFor(1);
        foreach (var task in State.Tasks.Scan())
        {
            Start(async stop =>
            {
                await GetAsync(task.NodeId, login: null, stop);
                var report = new NodeReport(task.NodeId, [new() { TaskId = task.Id, Status = new() { State = TaskState.Ready } }]);
                await leader.Cluster.ProposeAsync(new ReportTasks([report]) { At = Now }, stop);
            });
        }
    }

    private async Task GetAsync(NodeId node, RegistryAuth? login, CancellationToken stop)
    {
        if (disks.Contains(node))
            return;
        var found = await PullQueue.WaitAsync(Locate(), () => Task.FromResult(Locate()), world.Time, stop);
        var isOutside = !found.Peers.Any(peer => disks.Contains(peer.Node));
        if (isOutside)
            pulls.Add(node);
        if (isOutside && isPrivate && (login is null || login != validLogin))
            throw new RpcException(RpcStatus.FailedPrecondition, "unauthorized");
        await Task.Delay(isOutside && pulls.Count == 1 ? firstPull : TimeSpan.FromSeconds(10), world.Time, stop);
        disks.Add(node);

        ImageLocations Locate() => ImageSourcePlan.Locate(State, new(Image, node)) ?? new();
    }

    private void Do(Command command) =>
        Assert.Null(world.Run(() => leader.Cluster.ProposeAsync(command, CancellationToken.None), TimeSpan.FromMinutes(1)).Refusal);

    private void Start(Func<CancellationToken, Task> run) => world.Post(_ => _ = run(CancellationToken.None), null);

    private void RunFor(double seconds) => world.RunUntil(() => false, TimeSpan.FromSeconds(seconds));

    private sealed class NodeDisk(PullTests lab, NodeId node) : INodeImages
    {
        public Task<ImageCheckReply> CheckAsync(ImageCheckRequest request, CancellationToken stop) =>
            Task.FromResult(new ImageCheckReply(lab.disks.Contains(node) ? [new(Image, "id")] : []));

        public async Task<HeldImage> FetchAsync(ImageFetchRequest request, CancellationToken stop)
        {
            await lab.GetAsync(node, request.Login, stop);
            return new(Image, "id") { IsPrivate = request.ChecksAccess && lab.isPrivate };
        }
    }
}
