namespace Orchestrator.Shared.Model.Formats;

/// <summary>Lists of <c>NAME=value</c>.</summary>
public static class EnvironmentList
{
    /// <summary>The values by name. The last entry of a name counts, and an entry without <c>=</c> has no value.</summary>
    public static Dictionary<string, string> ByName(IEnumerable<string> entries)
    {
        var values = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var entry in entries)
        {
            if (entry.IndexOf('=', StringComparison.Ordinal) is >= 0 and var equals)
                values[entry[..equals]] = entry[(equals + 1)..];
        }

        return values;
    }
}
