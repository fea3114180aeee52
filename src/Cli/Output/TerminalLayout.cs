namespace Orchestrator.Cli.Output;

/// <summary>The differences between a listing's table on a terminal and the table that scripts read. The lists name fields.</summary>
internal sealed record TerminalLayout<T>
{
    /// <summary>Columns that are shortened and then left out if the table is too wide, the least useful first.</summary>
    internal IReadOnlyList<string> Optional { get; init; } = [];

    /// <summary>Columns of sentences, which move below their rows if the table is too wide.</summary>
    internal IReadOnlyList<string> Sentences { get; init; } = [];

    /// <summary>Columns that always stand below their rows, in full.</summary>
    internal IReadOnlyList<string> Errors { get; init; } = ["Error", "Problem"];

    /// <summary>Further columns. Templates and JSON do not have them.</summary>
    internal IReadOnlyList<Column<T>> Extra { get; init; } = [];
}
