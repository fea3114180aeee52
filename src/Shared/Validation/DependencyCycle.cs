namespace Orchestrator.Shared.Validation;

/// <summary>Finds a cycle in the dependencies between services.</summary>
/// <remarks>Not recursive: users decide how long a chain is, and a stack overflow ends the process because nothing can catch it.</remarks>
public static class DependencyCycle
{
    /// <summary>The names in a cycle, with the same name first and last; null when there is no cycle.</summary>
    /// <param name="needs">Each name with the names that it waits for. Names that wait for nothing may be left out.</param>
    public static IReadOnlyList<string>? Find(IReadOnlyDictionary<string, IReadOnlyList<string>> needs)
    {
        var free = new HashSet<string>(StringComparer.Ordinal);
        foreach (var name in needs.Keys.Order(StringComparer.Ordinal))
        {
            if (Walk(needs, name, free) is { } path)
                return [.. path.Skip(path.IndexOf(path[^1]))];
        }

        return null;
    }

    /// <summary>The path from a name up to the first name that it reaches twice; null when no path from it repeats a name.</summary>
    private static List<string>? Walk(IReadOnlyDictionary<string, IReadOnlyList<string>> needs, string first, HashSet<string> free)
    {
        var path = new List<string>();
        var met = new HashSet<string>(StringComparer.Ordinal);
        var left = new Stack<IEnumerator<string>>();
        left.Push(((IEnumerable<string>)[first]).GetEnumerator());
        while (left.TryPeek(out var next))
        {
            if (next.MoveNext())
            {
                if (free.Contains(next.Current))
                    continue;
                path.Add(next.Current);
                if (!met.Add(next.Current))
                    return path;
                left.Push((needs.GetValueOrDefault(next.Current) ?? []).GetEnumerator());
                continue;
            }

            left.Pop();
            if (path.Count == 0)
                continue; // the list of the first name alone
            free.Add(path[^1]);
            met.Remove(path[^1]);
            path.RemoveAt(path.Count - 1);
        }

        return null;
    }
}
