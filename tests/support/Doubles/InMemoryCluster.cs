using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;

namespace Orchestrator.Tests.Doubles;

/// <summary>An in-memory cluster state with one member and no disk: a proposal is applied at once.</summary>
internal sealed class InMemoryCluster : ICluster
{
    private readonly Lock guard = new();

    public ClusterState Current { get; internal set; } = ClusterState.Empty;

    /// <summary>The rules by which commands without any are applied.</summary>
    internal int Rules { get; init; }

    /// <summary>Applies a command that must not be refused.</summary>
    internal void Do(Command command) => Assert.Null(Apply(command).Refusal);

    public Task<Outcome> ProposeAsync(Command command, CancellationToken stop) => Task.FromResult(Apply(command));

    public Task<ClusterState> FreshAsync(CancellationToken stop) => Task.FromResult(Current);

    public IAsyncEnumerable<StateChange> WatchAsync(CancellationToken stop) => throw new NotSupportedException("nobody watches here");

    private Outcome Apply(Command command)
    {
        lock (guard)
        {
            var applied = CommandApplier.Run(Current, Current.Index + 1, command.Rules > 0 ? command : command with { Rules = Rules });
            Current = applied.State;
            return applied.Outcome;
        }
    }
}
