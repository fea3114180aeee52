using System.Security.Cryptography;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Tests.Unit.Manager.State;

public sealed class ReleaseAdmissionTests
{
    [Theory]
    [InlineData("0.1.0", false)]
    [InlineData("0.14.0", false)]
    [InlineData("0.15.0", true)]
    [InlineData(Release.Version, true)]
    public void A_worker_joins_from_the_last_release_on(string release, bool isAdmitted)
    {
        var scene = new Scene(1);
        var refusal = Preflight.Check(scene.State, new JoinNode(MakeNode(2, NodeRole.Worker, release)) { At = scene.Now });
        Assert.Equal(isAdmitted ? null : RefusalKind.Invalid, refusal?.Kind);
    }

    [Theory]
    [InlineData(Release.Version, "0.15.0", false)]
    [InlineData("0.15.0", "0.15.0", true)]
    [InlineData("0.14.0", "0.14.0", false)]
    public void A_node_becomes_a_manager_only_if_it_can_read_the_log(string managers, string release, bool isAdmitted)
    {
        var scene = new Scene(1);
        scene.Do(new JoinNode(MakeNode(2, NodeRole.Manager, managers)) { At = scene.Now });
        var worker = MakeNode(3, NodeRole.Worker, release);
        scene.Do(new JoinNode(worker) { At = scene.Now });

        Command[] requests =
        [
            new JoinNode(MakeNode(4, NodeRole.Manager, release)) { At = scene.Now },
            new UpdateNode(worker.Id, scene.State.Nodes[worker.Id].Version.Index, new() { Role = NodeRole.Manager }) { At = scene.Now },
        ];
        Assert.All(requests, request => Assert.Equal(isAdmitted, Preflight.Check(scene.State, request) is null));
    }

    /// <summary>The state names the old release in both cases, as it does after all daemons were stopped.</summary>
    [Theory]
    [InlineData("0.14.0", RpcStatus.FailedPrecondition)]
    [InlineData("0.15.0", null)]
    public void A_session_is_judged_by_the_release_that_the_node_runs_now(string release, RpcStatus? status)
    {
        var (cluster, stored) = (new Cluster(1), MakeNode(1, NodeRole.Manager, "0.14.0"));
        cluster.Apply(1, EntryCodec.Write(default, new InitSwarm(new() { Id = "swarm" }, stored) { At = Scene.Start }));
        var sessions = new SessionTable(cluster, () => null, new(RandomNumberGenerator.Fill), new FakeTimeProvider());
        sessions.Begin(TestContext.Current.CancellationToken);
        var description = MakeNode(1, NodeRole.Manager, release).Description!;

        var failure = Record.Exception(
            () => sessions.Open(new() { NodeId = stored.Id, Description = description }, TestContext.Current.CancellationToken).Dispose());

        Assert.Equal(status, failure is null ? null : Assert.IsType<RpcException>(failure).Status);
    }

    private static Node MakeNode(int number, NodeRole role, string release)
    {
        var node = Scene.NodeOf(number, role);
        return node with { Description = node.Description! with { Engine = new() { EngineVersion = release } } };
    }
}
