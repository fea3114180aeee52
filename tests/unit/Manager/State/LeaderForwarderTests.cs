using Microsoft.Extensions.Time.Testing;
using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Manager.State;

public sealed class LeaderForwarderTests
{
    [Fact]
    public async Task A_read_that_a_known_leader_never_answers_ends_with_a_message()
    {
        var log = new StubRaft(TimeProvider.System);
        log.SetLeadership(new(7, new PeerId(2), IsLeader: false));
        using var forwarding = new LeaderForwarder(new Cluster(1), new PeerId(1), log, new StubLeaderLink(), new HastyClock());
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var following = forwarding.RunAsync(stop.Token);

        var failure = await Assert.ThrowsAsync<ClusterUnavailableException>(() => forwarding.FreshAsync(stop.Token));

        Assert.Equal(LeaderForwarder.Silent, failure.Message);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => following);
    }

    [Fact]
    public async Task A_read_ends_when_its_manager_stops()
    {
        var log = new StubRaft(TimeProvider.System);
        var forwarding = new LeaderForwarder(new Cluster(1), new PeerId(1), log, new StubLeaderLink(), TimeProvider.System);
        var read = forwarding.FreshAsync(TestContext.Current.CancellationToken);
        forwarding.Dispose();
        Assert.Equal(LeaderForwarder.Stopped, (await Assert.ThrowsAsync<ClusterUnavailableException>(() => read)).Message);
    }

    [Theory]
    [InlineData(4, false, false)]
    [InlineData(60, true, false)]
    [InlineData(60, false, true)]
    public async Task A_new_cluster_is_advised_only_without_a_majority_and_after_the_time_of_an_election(
        int seconds, bool reachesMajority, bool isAdvised)
    {
        var time = new FakeTimeProvider();
        using var forwarding = new LeaderForwarder(new Cluster(1), new PeerId(1), new StubRaft(time), new StubLeaderLink(), time)
        {
            ReachesMajority = () => reachesMajority,
        };
        time.Advance(TimeSpan.FromSeconds(seconds));

        var stop = TestContext.Current.CancellationToken;
        var write = () => forwarding.ProposeAsync(new RemoveService(new("web")) { At = default }, stop);
        foreach (var call in (Func<Task>[])[write, () => forwarding.FreshAsync(stop)])
        {
            var message = (await Assert.ThrowsAsync<ClusterUnavailableException>(call)).Message;
            Assert.StartsWith("The swarm does not have a leader", message, StringComparison.Ordinal);
            Assert.Equal(isAdvised, message.Contains("--force-new-cluster", StringComparison.Ordinal));
        }
    }

    private sealed class StubLeaderLink : ILeaderLink
    {
        public Task<Outcome> ProposeAsync(PeerId leader, Command command, CancellationToken stop) => throw new NotSupportedException();
    }
}
