using Orchestrator.Manager.Certificates;
using Orchestrator.Manager.Encryption;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Security;
using Orchestrator.Tests.Simulation.Liveness;

namespace Orchestrator.Tests.Simulation.Control;

public sealed class LeaderLoopTests
{
    private readonly World world = new();
    private readonly RecordingLogger<LeaderLoop> logger = new();
    private readonly SharedLog log;
    private readonly SharedLog.Replica seat;
    private readonly LeaderContext leader;
    private bool isApplyBroken;

    public LeaderLoopTests()
    {
        var cluster = new Cluster(1, step: (draft, command) =>
            isApplyBroken ? throw new InvalidOperationException("broken") : CommandApplier.Step(draft, command));
        log = new(world.Time, new(1));
        seat = log.Join(new(1), cluster);
        cluster.ProposeThrough(seat);
        log.Elect(seat);
        leader = new(cluster, world.Time, logger);

        // Its encryption is in force and not wanted, so the loop of WireGuard has a step to write.
        var swarm = new Swarm { Id = "swarm", Spec = new() { WireGuard = new() }, WireGuard = new() { Step = 1, Current = new(1, 51820) } };
        Do(new InitSwarm(swarm, Sites.Node(1)) { At = Now });
    }

    private DateTimeOffset Now => world.Time.GetUtcNow();

    private ClusterState State => leader.Cluster.Current;

    [Fact]
    public void A_proposal_that_keeps_being_refused_is_repeated_ever_more_seldom_until_it_is_stored()
    {
        isApplyBroken = true;
        Start(new WireGuardLoop(leader).RunAsync);
        RunFor(60.3);
        Assert.Equal(18, leader.Cluster.Faults); // eight until the delay is 5 s
        Assert.Equal(18, logger.Lines.Count(line => line.Contains(
            "encryption between nodes were not stored, and are planned again: AdvanceWireGuard failed", StringComparison.Ordinal)));

        isApplyBroken = false;
        RunFor(5.1);
        Assert.True(State.Swarm!.WireGuard!.Step > 1);
    }

    [Fact]
    public void A_proposal_that_finds_the_cluster_unavailable_is_repeated_although_the_state_does_not_change()
    {
        var (first, next) = (CreateSecurity(), CreateSecurity());
        Do(new SetSecurity(0, first with { Rotation = new(next.RootPem, next.RootKeyPem, next.RootPem) }) { At = Now });
        Do(new ConfirmNodeTls(Sites.Node(1).Id, State.Security!.Desired()) { At = Now });
        log.Depose();
        Start(new RotationLoop(leader, bytes => bytes.Fill(1)).RunAsync);
        RunFor(2);
        Assert.Equal(first.RootPem, State.Security!.RootPem);
        log.Elect(seat);
        RunFor(2);
        Assert.Equal(next.RootPem, State.Security!.RootPem);

        ClusterSecurity CreateSecurity() => ClusterSecurity.Begin(CertificateAuthority.Create(Now), new byte[34]);
    }

    private void Do(Command command) =>
        Assert.Null(world.Run(() => leader.Cluster.ProposeAsync(command, CancellationToken.None), TimeSpan.FromMinutes(1)).Refusal);

    private void Start(Func<CancellationToken, Task> run) => world.Post(_ => _ = run(CancellationToken.None), null);

    private void RunFor(double seconds) => world.RunUntil(() => false, TimeSpan.FromSeconds(seconds));
}
