using System.Collections.Immutable;
using Orchestrator.Cli.Output;

namespace Orchestrator.Cli.Commands.Top;

/// <summary>The kind of cluster object that a row of the <c>top</c> command shows.</summary>
internal enum SubjectKind
{
    Node,
    Service,
    Task,
}

/// <summary>A node, service or task that has a page of its own.</summary>
internal sealed record Subject(SubjectKind Kind, string Id, string Name);

/// <summary>One line of a table.</summary>
/// <param name="Key">Stays the same while the row's texts change, so that the selection stays with it.</param>
/// <param name="Subject">The object that the row describes.</param>
/// <param name="Cells">Clean texts, one a column.</param>
internal sealed record TopRow(string Key, Subject Subject, ImmutableArray<string> Cells)
{
    internal Severity Severity { get; init; }

    /// <summary>Additional text that a filter searches, besides the cells.</summary>
    internal string Search { get; init; } = "";

    /// <summary>The number of tasks, for sorting.</summary>
    internal int Tasks { get; init; }

    /// <summary>The time of the last change, for sorting.</summary>
    internal DateTimeOffset Changed { get; init; }

    internal bool Matches(string filter) => filter.Length == 0 || Search.Contains(filter, StringComparison.OrdinalIgnoreCase)
        || Cells.Any(c => c.Contains(filter, StringComparison.OrdinalIgnoreCase));
}

/// <summary>A table of the screen.</summary>
/// <param name="Headers">One a column. The first is the table's title.</param>
/// <param name="Rows">In the order in which they are shown.</param>
/// <param name="Empty">The message for a table without rows.</param>
internal sealed record TopTable(ImmutableArray<string> Headers, ImmutableArray<TopRow> Rows, string Empty);
