using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;

namespace Orchestrator.Tests.Unit.Manager.Api;

public sealed class NewManagerEventTests
{
    [Theory]
    [InlineData(0, "a b c")]
    [InlineData(2, "c")]
    public async Task Only_changes_after_a_managers_admission_are_events(int entriesUntilAdmission, string expected)
    {
        var scene = new Scene();
        var (first, changes, events) = (scene.State, new List<StateChange>(), new List<string>());
        foreach (var name in new[] { "a", "b", "c" })
        {
            var applied = scene.Do(new CreateConfig(name, new() { Name = name, Data = [1] }) { At = scene.Now });
            changes.AddRange(applied.Changes.Select(c => new StateChange(applied.State, c.Kind, c.Before, c.After)));
        }

        await ClusterEvents.RunAsync(
            new ReplayedCluster(first, changes), state => state.Configs.Count >= entriesUntilAdmission, new(), e => events.Add(e.Actor.Id),
            TestContext.Current.CancellationToken);
        Assert.Equal(expected, string.Join(' ', events));
    }

    private sealed class ReplayedCluster(ClusterState first, List<StateChange> changes) : ICluster
    {
        public ClusterState Current => first;

        public Task<Outcome> ProposeAsync(Command command, CancellationToken stop) => throw new NotSupportedException();

        public Task<ClusterState> FreshAsync(CancellationToken stop) => throw new NotSupportedException();

        public IAsyncEnumerable<StateChange> WatchAsync(CancellationToken stop) => changes.ToAsyncEnumerable();
    }
}
