using System.Collections.Immutable;
using Orchestrator.Manager.State.Tables;

namespace Orchestrator.Manager.State;

/// <summary>A client's change of one object, or its call. It has the object's name and never its content.</summary>
/// <param name="Index">The index of the log entry, which became the object's version.</param>
/// <param name="At">The time on the clock of the manager that took the request.</param>
/// <param name="By">The client, as <see cref="Commands.Command.By"/>.</param>
/// <param name="Type">The kind of the object, such as <c>service</c>.</param>
/// <param name="Action">Such as <c>create</c>, <c>update</c>, <c>remove</c> or <c>exec</c>.</param>
internal sealed record AuditRecord(ulong Index, DateTimeOffset At, string By, string Type, string Action, string Id, string Name)
{
    /// <summary>The action of a call that was refused.</summary>
    internal const string Refuse = "refuse";

    /// <summary>Begins the name of a person whom the provider knows, and whose login was refused.</summary>
    internal const string StrangerPrefix = "oidc:";

    /// <inheritdoc cref="Commands.Command.ClientAddress"/>
    public string? ClientAddress { get; init; }

    /// <summary>The keys of a stack file that the change has touched, without their values.</summary>
    public string? Keys { get; init; }

    /// <summary>The stack of the object; null if it has none.</summary>
    public string? Stack { get; init; }

    /// <summary>The command of an exec, a one-off command or a new container, masked by <see cref="Masking.CommandMask"/>.</summary>
    public string? Command { get; init; }

    /// <summary>A few more words, such as the path of a copy or the names of variables.</summary>
    public string? Detail { get; init; }

    /// <summary>The share of the trail that it takes from: its client's refusals, or that client's other records.</summary>
    /// <remarks>A public provider has any number of people without a user, so they have one share together.</remarks>
    internal string Owner => By.StartsWith(StrangerPrefix, StringComparison.Ordinal) ? StrangerPrefix
        : Action == Refuse ? $"{By}\n{Refuse}"
        : By;
}

/// <summary>A client's action that changes no watched object, for the audit trail. See <see cref="AuditRecord"/>.</summary>
internal sealed record ClientAction(string Type, string Action, string Id, string Name)
{
    internal string? Stack { get; init; }
    internal string? Command { get; init; }
    internal string? Detail { get; init; }
}

/// <summary>
/// The newest records of each client. A full trail drops the oldest record of the client that has the most, so a client that fills the
/// trail loses its own records and not those of others. A client's refusals count as a client of their own: they cost nothing to cause, and
/// must not push out what it has done.
/// </summary>
internal sealed record AuditTrail
{
    /// <summary>The number of records that are kept: a snapshot has to contain them.</summary>
    internal const int Capacity = 5000;

    /// <summary>Managers of releases up to 0.11.0 keep this many, and drop the oldest of all.</summary>
    private const int ReleasedCapacity = 1000;

    internal static AuditTrail Empty { get; } = new();

    /// <summary>Oldest first.</summary>
    internal IEnumerable<AuditRecord> Records =>
        Clients.Values.SelectMany(client => client.Entries).OrderBy(entry => entry.Number).Select(entry => entry.Record);

    private BTreeMap<string, ClientRecords> Clients { get; init; } = BTreeMap<string, ClientRecords>.Empty;

    private int Count { get; init; }

    private long Added { get; init; }

    /// <param name="isFair">False under the rules of older releases.</param>
    internal AuditTrail Add(AuditRecord record, bool isFair = true)
    {
        var own = Clients.GetValueOrDefault(record.Owner) ?? new(record.Owner, [], 0);
        var (clients, count) = (Clients.SetItem(own.By, new(own.By, own.Entries.Enqueue(new(Added, record)), own.Count + 1)), Count + 1);
        for (; count > (isFair ? Capacity : ReleasedCapacity); count--)
        {
            var loser = clients.Values.Aggregate((a, b) => isFair && a.Count != b.Count
                ? a.Count > b.Count ? a : b
                : a.Entries.Peek().Number < b.Entries.Peek().Number ? a : b);
            clients = clients.SetOrRemove(loser.By, loser.Count == 1 ? null : new(loser.By, loser.Entries.Dequeue(), loser.Count - 1));
        }

        return new() { Clients = clients, Count = count, Added = Added + 1 };
    }

    private sealed record Entry(long Number, AuditRecord Record);

    private sealed record ClientRecords(string By, ImmutableQueue<Entry> Entries, int Count);
}
