using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.State;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Manager.State;

public sealed class ForwardingTests
{
    [Fact]
    public async Task A_read_that_a_known_leader_never_answers_ends_with_a_sentence()
    {
        var log = new PlayedRaft(TimeProvider.System);
        log.Say(new(7, new PeerId(2), IsLeader: false));
        using var forwarding = new Forwarding(new Cluster(1), new PeerId(1), log, new Nowhere(), new HastyClock());
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var following = forwarding.RunAsync(stop.Token);

        var told = await Assert.ThrowsAsync<ClusterUnavailableException>(() => forwarding.FreshAsync(stop.Token));

        Assert.Equal(Forwarding.Silent, told.Message);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => following);
    }

    [Fact]
    public async Task A_read_ends_when_its_manager_stops()
    {
        var log = new PlayedRaft(TimeProvider.System);
        var forwarding = new Forwarding(new Cluster(1), new PeerId(1), log, new Nowhere(), TimeProvider.System);
        var read = forwarding.FreshAsync(TestContext.Current.CancellationToken);
        forwarding.Dispose();
        Assert.Equal(Forwarding.Stopped, (await Assert.ThrowsAsync<ClusterUnavailableException>(() => read)).Message);
    }

    private sealed class Nowhere : ILeaderLink
    {
        public Task<Outcome> ProposeAsync(PeerId leader, Command command, CancellationToken stop) => throw new NotSupportedException();
    }
}
