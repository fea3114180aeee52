using System.Collections.Immutable;
using Akka.Actor;
using Akka.Actor.Internal;
using Akka.Actor.Setup;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager.Gossip;

/// <summary>One actor system that is a member of Akka's cluster of managers. It runs on the thread pool and in real time.</summary>
internal sealed class AkkaGossip : IManagerGossip
{
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(5);

    private readonly Incarnation self;
    private readonly GossipCalls calls;
    private readonly ILogger log;
    private readonly ActorSystemImpl system;
    private readonly Akka.Cluster.Cluster cluster;
    private readonly TaskCompletionSource<string> ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly MemberTable members;
    private readonly CancellationTokenSource stopping = new(); // never disposed: a connection may end late

    /// <param name="release">The release that this manager runs.</param>
    /// <exception cref="Exception">Akka does not start here.</exception>
    internal AkkaGossip(Incarnation self, string release, GossipCalls calls, TimeProvider time, ILogger log)
    {
        (this.self, this.calls, this.log) = (self, calls, log);
        members = new(time);
        var setup = new WireSetup(self, (incarnation, stop) => calls.DialAsync(self, incarnation, stop), log, stopping.Token);

        // Not ActorSystem.Create: that reads an application's .config file, which a native program does not have.
        system = new("orch", AkkaConfig.Build(release), ActorSystemSetup.Create(setup), Akka.Util.Option<Props>.None);
        try
        {
            system.Start();
            cluster = Akka.Cluster.Cluster.Get(system);
            cluster.RegisterOnMemberRemoved(() => ended.TrySetResult("the other managers consider this one gone"));
            _ = system.WhenTerminated.ContinueWith(_ => ended.TrySetResult("its actor system ended"), TaskScheduler.Default);
            system.ActorOf(Props.CreateBy(new GossipWatcher.ActorProducer(members, ended, log)), "presence");
        }
        catch
        {
            _ = system.Terminate();
            throw;
        }

        calls.SetResponder(setup, () => Incarnations);
    }

    public ImmutableArray<IncarnationStatus> Incarnations => members.Incarnations;

    public Task<string> Ended => ended.Task;

    private bool IsJoined => members.Incarnations.Any(l => l.Incarnation == self);

    public async Task<JoinResult> JoinAsync(NodeId through, CancellationToken stop)
    {
        try
        {
            var hello = await calls.AskAsync(self, through, stop);
            if (!hello.Joined || Incarnation.Parse(hello.From) is not { } incarnation)
                return JoinResult.None;
            if (IsJoined)
                return hello.Sees != false && Incarnations.Any(l => l.Incarnation == incarnation) ? JoinResult.Same : JoinResult.Other;
            cluster.Join(AddressOf(incarnation));
            return JoinResult.Other;
        }
        catch (RpcException lost)
        {
            log.NotJoined(through.Value, lost.Detail);
            return JoinResult.None;
        }
    }

    public void Bootstrap() => cluster.Join(cluster.SelfAddress);

    public void Down(Incarnation incarnation) => cluster.Down(AddressOf(incarnation));

    public void Leave() => cluster.Leave(cluster.SelfAddress);

    public async ValueTask DisposeAsync()
    {
        calls.SetResponder(null, () => []);
        await Task.WhenAny(system.Terminate(), Task.Delay(ShutdownTimeout, TimeProvider.System));
        await stopping.CancelAsync();
    }

    private Address AddressOf(Incarnation incarnation) => cluster.SelfAddress.WithHost(incarnation.ToString());
}
