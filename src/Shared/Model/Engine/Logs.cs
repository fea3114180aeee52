namespace Orchestrator.Shared.Model.Engine;

/// <summary>The options that select a part of a log.</summary>
public sealed record LogQuery
{
    public bool Stdout { get; init; } = true;
    public bool Stderr { get; init; } = true;
    public bool Follow { get; init; }
    /// <summary>The number of latest records to return; null: all.</summary>
    public int? Tail { get; init; }
    public DateTimeOffset? Since { get; init; }
    public DateTimeOffset? Until { get; init; }

    /// <summary>Only the lines with this text (<see cref="LogSearch"/>); <see cref="Tail"/> counts these. Not in Docker's API.</summary>
    public string? Grep { get; init; }

    /// <summary>The number of lines before and after each match that are returned with it.</summary>
    public int? GrepContext { get; init; }

    /// <summary>Whether the query asks for a period. The last lines of a log have no gap that a reader would miss.</summary>
    public bool HasPeriod() => Tail is null || Since is not null || Grep is not null;

    public bool Overlaps(DateTimeOffset from, DateTimeOffset to) => !(to < Since) && !(from > Until);
}

/// <summary>One write of a container, up to a line.</summary>
public sealed record LogRecord
{
    /// <summary>A longer line is divided into records of this size.</summary>
    public const int ChunkBytes = 16 * 1024;

    public required DateTimeOffset Time { get; init; }
    /// <summary><c>stdout</c> or <c>stderr</c>.</summary>
    public required string Stream { get; init; }
    /// <summary>The bytes with their line end, as written.</summary>
    public required ReadOnlyMemory<byte> Line { get; init; }
    /// <summary>The labels, variables and tag that the log driver was configured to add; null if it adds nothing.</summary>
    public IReadOnlyDictionary<string, string>? Attributes { get; init; }
}
