namespace Orchestrator.Shared.Protocol;

/// <summary>Turns the messages of one session into messages with full tables, and joins the parts of a large message.</summary>
/// <param name="former">The tables that the session's request has described.</param>
public sealed class AssignmentAssembler(FormerTables? former = null)
{
    private readonly TableCodec[] tables = TableCodec.CreateAll();
    private FormerTables? former = former;
    private List<TaskAssignment>? tasks;

    /// <summary>A table that a partial message changes is also changed by the last part, which alone carries it on.</summary>
    public Assignments Assemble(Assignments message)
    {
        if (!message.Partial && former is { } offered)
            (message, former) = (offered.AddKept(message), null);
        foreach (var table in tables)
            message = table.Assemble(message);
        if (message.Partial)
        {
            (tasks ??= []).AddRange(message.Tasks);
            return message with { Tasks = [] };
        }

        (var earlier, tasks) = (tasks, null);
        return earlier is null ? message : message with { Tasks = [.. earlier, .. message.Tasks] };
    }
}
