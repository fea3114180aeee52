using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Commands;

/// <summary>Stores the moves of a rebalancing, for the leader to carry out. It is refused while another one is in progress.</summary>
internal sealed record BeginRebalance(string Id, IReadOnlyList<RebalanceMove> Moves, bool IsAutomatic) : Command
{
    public IReadOnlyList<RebalanceMove> Moves { get; init => field = value ?? []; } = Moves ?? [];
}

/// <summary>Skips the moves that have not begun.</summary>
internal sealed record CancelRebalance : Command;

/// <summary>Records that moves have begun or ended, if the rebalancing is still the one with this id.</summary>
internal sealed record AdvanceRebalance(string Id, IReadOnlyList<MoveChange> Changes) : LeaderCommand
{
    public IReadOnlyList<MoveChange> Changes { get; init => field = value ?? []; } = Changes ?? [];
}

/// <summary>The next state of one move, as an item of <see cref="AdvanceRebalance"/>.</summary>
/// <param name="Number">The move's position in its run.</param>
internal sealed record MoveChange(int Number, RebalanceMoveState State, string? Error = null);
