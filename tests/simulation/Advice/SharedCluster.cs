using System.Runtime.CompilerServices;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Tests.Simulation.Histories;

namespace Orchestrator.Tests.Simulation.Advice;

/// <summary>Lets the API write to a simulated cluster between its turns, and watch its tasks.</summary>
internal sealed class SharedCluster(SimulatedCluster cluster) : ICluster, IDisposable
{
    private readonly SemaphoreSlim turn = new(1);

    public ClusterState Current => cluster.Leader.State;

    internal int Proposals { get; private set; }

    /// <summary>Refuses what a manager refuses before the log. Without it, a case can set up what only a race would leave.</summary>
    internal bool ChecksRequests { get; set; }

    /// <summary>Runs before each turn of the cluster, for the loops that the simulation lacks.</summary>
    internal Action? EachTurn { get; set; }

    public async Task<Outcome> ProposeAsync(Command command, CancellationToken stop)
    {
        if (ChecksRequests && Preflight.Check(Current, command) is { } refusal)
            return new(Current.Index, refusal);
        await turn.WaitAsync(stop);
        try
        {
            return await cluster.Leader.Cluster.ProposeAsync(command, stop);
        }
        finally
        {
            Proposals++;
            turn.Release();
        }
    }

    public Task<ClusterState> FreshAsync(CancellationToken stop) => Task.FromResult(Current);

    public async IAsyncEnumerable<StateChange> WatchAsync([EnumeratorCancellation] CancellationToken stop)
    {
        for (var seen = Current; ;)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, stop);
            var state = Current;
            foreach (var change in state.Tasks.ChangesSince(seen.Tasks))
                yield return new(state, ChangeKind.Updated, change.Before, change.After);
            if (state.Index != seen.Index)
                yield return new(state, ChangeKind.Updated, null, null) { Lagged = true };
            seen = state;
        }
    }

    public void Dispose() => turn.Dispose();

    internal async Task PassAsync(TimeSpan time)
    {
        await turn.WaitAsync();
        try
        {
            await cluster.RunUntilAsync(
                () =>
                {
                    EachTurn?.Invoke();
                    return false;
                },
                time);
        }
        finally
        {
            turn.Release();
        }
    }
}
