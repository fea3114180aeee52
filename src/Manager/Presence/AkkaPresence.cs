using System.Collections.Immutable;
using Akka.Actor;
using Akka.Actor.Internal;
using Akka.Actor.Setup;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager.Presence;

/// <summary>One actor system that is a member of Akka's cluster of managers. It runs on the thread pool and in real time.</summary>
internal sealed class AkkaPresence : IManagerPresence
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly ManagerLife self;
    private readonly PresenceCalls calls;
    private readonly ILogger log;
    private readonly ActorSystemImpl system;
    private readonly Akka.Cluster.Cluster circle;
    private readonly TaskCompletionSource<string> ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly SightBook book;
    private readonly CancellationTokenSource stopping = new(); // never disposed: a connection may end late

    /// <param name="release">The release that this manager runs.</param>
    /// <exception cref="Exception">Akka does not start here.</exception>
    internal AkkaPresence(ManagerLife self, string release, PresenceCalls calls, TimeProvider time, ILogger log)
    {
        (this.self, this.calls, this.log) = (self, calls, log);
        book = new(time);
        var setup = new WireSetup(self, (life, stop) => calls.DialAsync(self, life, stop), log, stopping.Token);

        // Not ActorSystem.Create: that reads an application's .config file, which a native program does not have.
        system = new("orch", AkkaConfig.Of(release), ActorSystemSetup.Create(setup), Akka.Util.Option<Props>.None);
        try
        {
            system.Start();
            circle = Akka.Cluster.Cluster.Get(system);
            circle.RegisterOnMemberRemoved(() => ended.TrySetResult("the other managers consider this one gone"));
            _ = system.WhenTerminated.ContinueWith(_ => ended.TrySetResult("its actor system ended"), TaskScheduler.Default);
            system.ActorOf(Props.CreateBy(new PresenceWatcher.Maker(book, ended, log)), "presence");
        }
        catch
        {
            _ = system.Terminate();
            throw;
        }

        calls.Answer(setup, () => Lives);
    }

    public ImmutableArray<SeenLife> Lives => book.Lives;

    public Task<string> Ended => ended.Task;

    private bool IsJoined => book.Lives.Any(l => l.Life == self);

    public async Task<CircleAnswer> JoinAsync(NodeId through, CancellationToken stop)
    {
        try
        {
            var hello = await calls.AskAsync(self, through, stop);
            if (!hello.Joined || ManagerLife.Parse(hello.From) is not { } life)
                return CircleAnswer.None;
            if (IsJoined)
                return hello.Sees != false && Lives.Any(l => l.Life == life) ? CircleAnswer.Same : CircleAnswer.Other;
            circle.Join(AddressOf(life));
            return CircleAnswer.Other;
        }
        catch (RpcException lost)
        {
            log.NotJoined(through.Value, lost.Detail);
            return CircleAnswer.None;
        }
    }

    public void Found() => circle.Join(circle.SelfAddress);

    public void Dismiss(ManagerLife life) => circle.Down(AddressOf(life));

    public void Leave() => circle.Leave(circle.SelfAddress);

    public async ValueTask DisposeAsync()
    {
        calls.Answer(null, () => []);
        await Task.WhenAny(system.Terminate(), Task.Delay(Patience, TimeProvider.System));
        await stopping.CancelAsync();
    }

    private Address AddressOf(ManagerLife life) => circle.SelfAddress.WithHost(life.ToString());
}
