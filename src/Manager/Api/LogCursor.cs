using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Manager.Api;

/// <summary>
/// The read position in a log: reading resumes there without repeating or skipping a record, even if several have the same time.
/// </summary>
internal sealed class LogCursor(LogQuery query)
{
    private DateTimeOffset? last;
    private int seen;
    private int skip;

    /// <summary>The query for the next read.</summary>
    internal LogQuery Next()
    {
        skip = seen;
        return last is { } since ? query with { Since = since, Tail = null } : query;
    }

    /// <summary>False if an earlier read has returned the record already.</summary>
    internal bool Passes(LogRecord record)
    {
        if (record.Time != last)
            (last, seen, skip) = (record.Time, 0, 0);
        else if (skip > 0)
        {
            skip--;
            return false;
        }

        seen++;
        return true;
    }
}
