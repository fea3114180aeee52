using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Protocol;

/// <summary>
/// The calls that nodes make to the leading manager. A manager that does not lead returns <c>Unavailable</c> and names the leader, if it
/// knows one.
/// </summary>
/// <remarks>Nodes use it over gRPC, the simulation in its process.</remarks>
public interface IControl
{
    /// <summary>
    /// Adds another manager's command to the log, and completes when the leader has applied it. A refused command is a normal response, not
    /// an exception.
    /// </summary>
    Task<ProposeReply> ProposeAsync(ProposeRequest request, CancellationToken stop);

    /// <summary>
    /// Adds a manager that has started to Raft, and removes the number that its node had there before. Completes when the manager is a
    /// voter, which is at once if it already was.
    /// </summary>
    Task<AdmitReply> AdmitAsync(AdmitRequest request, CancellationToken stop);

    /// <summary>A node announces that it leaves. It counts as down from now on; a manager is removed from Raft first.</summary>
    Task<LeaveReply> LeaveAsync(LeaveRequest request, CancellationToken stop);
}

/// <summary>A command in the form of the log.</summary>
public sealed record ProposeRequest
{
    /// <summary>The manager's command as JSON, with an id by which the leader recognises a repeated request.</summary>
    public byte[] Command { get => field ?? []; init; } = [];

    /// <summary>Without the bytes, which may hold a secret.</summary>
    public override string ToString() => $"a command of {Command.Length} bytes";
}

/// <summary>The leader's reply to a manager that forwarded a command to it.</summary>
public sealed record ProposeReply
{
    /// <summary>The outcome as JSON. The calling manager waits until its own state has reached the outcome's index.</summary>
    public byte[] Outcome { get => field ?? []; init; } = [];
}

/// <summary>A manager's request to become a member of Raft.</summary>
public sealed record AdmitRequest
{
    public required NodeId NodeId { get; init; }

    /// <summary>The manager's number in Raft, which belongs to its journal.</summary>
    public required ulong Member { get; init; }

    /// <summary>The address at which other managers reach it, <c>host:port</c>.</summary>
    public string Address { get => field ?? ""; init; } = "";
}

/// <summary>The leader's empty reply to a manager's <c>AdmitRequest</c>, sent once that manager is a voter.</summary>
public sealed record AdmitReply;

/// <summary>A node's announcement to the leader that it leaves the cluster.</summary>
public sealed record LeaveRequest
{
    public required NodeId NodeId { get; init; }
}

/// <summary>The leader's empty acknowledgement of a node's <c>LeaveRequest</c>.</summary>
public sealed record LeaveReply;
