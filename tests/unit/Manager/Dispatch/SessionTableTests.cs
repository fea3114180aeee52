using System.Security.Cryptography;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Tests.Unit.Manager.Dispatch;

public sealed class SessionTableTests : IDisposable
{
    private static readonly Node Node = Scene.NodeOf(1, NodeRole.Manager);
    private readonly CancellationTokenSource term = new();
    private readonly FakeTimeProvider clock = new();
    private readonly SessionTable sessions;

    public SessionTableTests()
    {
        var cluster = new Cluster(1);
        cluster.Apply(1, EntryCodec.Write(default, new InitSwarm(new() { Id = "swarm" }, Node) { At = Scene.Start }));
        sessions = new(cluster, () => "leader:2377", new(RandomNumberGenerator.Fill), clock);
    }

    public void Dispose() => term.Dispose();

    private Session Open(string node = "node-1") => sessions.Open(new() { NodeId = new(node), Description = Node.Description! }, default);

    [Fact]
    public void Sessions_are_refused_outside_of_a_term_with_the_leaders_address()
    {
        Assert.Equal((RpcStatus.Unavailable, "this manager is not the leader: leader:2377 is"), Refusal(() => Open()));
        sessions.Begin(term.Token);
        using var session = Open();
        sessions.End();
        Assert.Equal(RpcStatus.Unavailable, Refusal(() => sessions.Get(Node.Id, session.Id)).Status);
    }

    [Fact]
    public void A_node_has_one_session_and_an_unknown_node_none()
    {
        sessions.Begin(term.Token);
        using var older = Open();
        using var newer = Open();
        Assert.True(older.Ended.IsCancellationRequested);
        Assert.Equal(RpcStatus.FailedPrecondition, Refusal(() => sessions.Get(Node.Id, older.Id)).Status);
        sessions.Close(Node.Id, older); // the end of the older stream does not affect the newer one
        Assert.Same(newer, sessions.Get(Node.Id, newer.Id));
        Assert.Equal(RpcStatus.NotFound, Refusal(() => Open("stranger")).Status);
    }

    [Fact]
    public void A_heartbeat_timeout_ends_a_session_unless_this_manager_was_asleep()
    {
        sessions.Begin(term.Token);
        using var session = Open();
        clock.Advance(sessions.Period * 4);
        sessions.Extend(sessions.Period * 2);
        Assert.Empty(sessions.TakeLate(sessions.Now, inRaft: [], silentInRaft: []));
        clock.Advance(sessions.Period);
        Assert.Equal([Node.Id], sessions.TakeLate(sessions.Now, inRaft: [], silentInRaft: []));
        Assert.True(session.Ended.IsCancellationRequested);
    }

    [Fact]
    public void A_node_s_description_is_handed_out_once()
    {
        sessions.Begin(term.Token);
        using var session = Open();
        Assert.Empty(sessions.TakeChangedDescriptions());
        sessions.Heard(new() { NodeId = Node.Id, SessionId = session.Id, Description = new() { Hostname = "renamed" } }, sessions.Period);
        Assert.Same(session, Assert.Single(sessions.TakeChangedDescriptions()));
        Assert.Equal("renamed", session.Request.Description.Hostname);
        Assert.Empty(sessions.TakeChangedDescriptions());
    }

    private static (RpcStatus Status, string Detail) Refusal(Func<object> call)
    {
        var refusal = Assert.Throws<RpcException>(call);
        return (refusal.Status, refusal.Detail);
    }
}
