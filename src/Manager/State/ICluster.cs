using System.Text.Json.Serialization;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State;

/// <summary>Access to the cluster's state: read it, propose a command, follow the changes.</summary>
public interface ICluster
{
    /// <summary>The newest applied state. Read it once per turn: the next read may return another one.</summary>
    ClusterState Current { get; }

    /// <summary>
    /// Has the leader append the command to the log, and completes when it is durable on a majority and applied here.
    /// A command that Apply refuses completes too, with <see cref="Outcome.Refusal"/> set and nothing changed.
    /// </summary>
    /// <exception cref="ClusterUnavailableException">There is no leader, or it stepped down before the entry was committed.</exception>
    Task<Outcome> ProposeAsync(Command command, CancellationToken stop);

    /// <summary>A state that holds every change that any manager acknowledged before the call.</summary>
    /// <exception cref="ClusterUnavailableException">There is no leader to confirm it.</exception>
    Task<ClusterState> FreshAsync(CancellationToken stop);

    /// <summary>
    /// Yields every change after the call, in log order. A reader that falls behind gets <see cref="StateChange.Lagged"/>, and
    /// then one change for each object that differs from the last state that it saw.
    /// </summary>
    IAsyncEnumerable<StateChange> WatchAsync(CancellationToken stop);
}

/// <summary>The result of a command.</summary>
/// <param name="Index">The log index; the version of every object the command wrote.</param>
/// <param name="Refusal">Why the command was refused and changed nothing; null if it was applied.</param>
/// <param name="Stack">For a stack: what was done, object by object.</param>
public sealed record Outcome(ulong Index, Refusal? Refusal = null, StackReply? Stack = null);

/// <summary>The class of error for which a command was refused, which decides the API's HTTP status.</summary>
public enum RefusalKind
{
    /// <summary>HTTP 400.</summary>
    Invalid,
    /// <summary>HTTP 404.</summary>
    NotFound,
    /// <summary>HTTP 409: a name or port in use, an object still needed.</summary>
    Conflict,
    /// <summary>HTTP 500 with Docker's words "update out of sequence": the version named is not the current one.</summary>
    OutOfSequence,
    /// <summary>HTTP 403: the user may not make the change.</summary>
    Denied,
}

/// <summary>A refusal that an operator can read: every problem at once.</summary>
public sealed record Refusal(RefusalKind Kind, IReadOnlyList<Problem> Problems)
{
    public IReadOnlyList<Problem> Problems { get; init => field = value ?? []; } = Problems ?? [];

    /// <summary>
    /// Apply threw. The kind is then <see cref="RefusalKind.OutOfSequence"/>, which release 0.1 can read from snapshots and returns with
    /// status 500.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsFault { get; init; }

    public string Message => string.Join("; ", Problems);
}

/// <summary>No manager can take the command now; the message says what to do.</summary>
public sealed class ClusterUnavailableException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>The effect that a command had on one object of the cluster state.</summary>
public enum ChangeKind
{
    Created,
    Updated,
    Removed,
}

/// <summary>One object changed by one log entry; <see cref="State"/> is the state after the whole entry.</summary>
public sealed record StateChange(ClusterState State, ChangeKind Kind, object? Before, object? After)
{
    /// <summary>The reader has missed entries. This names no object; their net changes follow.</summary>
    public bool Lagged { get; init; }
}
