using System.Collections.Immutable;
using Orchestrator.Manager.State.Commands;

namespace Orchestrator.Manager.State;

/// <summary>A change that a client made to one object. It has the object's name and never its content.</summary>
/// <param name="Index">The index of the log entry, which became the object's version.</param>
/// <param name="At">The time on the clock of the manager that took the request.</param>
/// <param name="By">The client, as <see cref="Command.By"/>.</param>
/// <param name="Type">The kind of the object, such as <c>service</c>.</param>
/// <param name="Action"><c>create</c>, <c>update</c> or <c>remove</c>.</param>
public sealed record AuditRecord(ulong Index, DateTimeOffset At, string By, string Type, string Action, string Id, string Name);

/// <summary>A client's action that changes no watched object, for the audit trail. See <see cref="AuditRecord"/>.</summary>
internal sealed record ClientAction(string Type, string Action, string Id, string Name);

/// <summary>The newest changes by clients, oldest first.</summary>
public sealed record AuditTrail(ImmutableQueue<AuditRecord> Records, int Count)
{
    /// <summary>The number of records that are kept: a snapshot has to contain them.</summary>
    internal const int Capacity = 1000;

    internal static AuditTrail Empty { get; } = new([], 0);

    internal AuditTrail Add(AuditRecord record) => Count < Capacity
        ? new(Records.Enqueue(record), Count + 1)
        : new(Records.Dequeue().Enqueue(record), Count);
}
