namespace Orchestrator.Shared.Model.Engine;

/// <summary>Selects the matches of a search in a log and the lines around them, as <c>grep -C</c> does. One caller at a time.</summary>
/// <param name="lines">The number of lines before and after each match.</param>
public sealed class SearchContext<T>(int lines)
    where T : class
{
    private readonly Queue<T> before = [];
    private int after;

    /// <summary>Takes the next line, and returns those to show now.</summary>
    public IReadOnlyList<T> Add(T line, bool isMatch)
    {
        if (isMatch)
        {
            List<T> shown = [.. before, line];
            before.Clear();
            after = lines;
            return shown;
        }

        if (after > 0)
        {
            after--;
            return [line];
        }

        before.Enqueue(line);
        if (before.Count > lines)
            before.Dequeue();
        return [];
    }
}
