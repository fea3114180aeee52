namespace Orchestrator.Shared.Model.Rules;

/// <summary>
/// Swarm's placeholders in hostname, environment and mounts (<c>docker service create</c>, "create services using templates").
/// </summary>
public static class TaskPlaceholders
{
    private const string LabelPrefix = "index .Service.Labels \"";

    /// <summary>A message quotes its text for each unknown placeholder, so both are limited.</summary>
    private const int MaxReported = 10, MaxQuoted = 1000;

    private static readonly string[] Fields =
        [".Service.ID", ".Service.Name", ".Node.ID", ".Node.Hostname", ".Task.ID", ".Task.Name", ".Task.Slot"];

    /// <summary>
    /// Finds each <c>{{ name }}</c> whose name is on one line, in one pass. Other braces are text. <c>End</c> is after the closing braces.
    /// </summary>
    public static IEnumerable<(int Start, int End, string Name)> Find(string text)
    {
        var at = 0;
        while (text.IndexOf("{{", at, StringComparison.Ordinal) is >= 0 and var first
            && text.IndexOf("}}", first + 2, StringComparison.Ordinal) is >= 0 and var close)
        {
            at = close + 2;
            if (Opening(text.AsSpan(first..close).TrimEnd()) is { } open)
                yield return (first + open, at, text[(first + open + 2)..close].Trim());
        }
    }

    /// <summary>The label's name in <c>index .Service.Labels "name"</c>; null for any other placeholder.</summary>
    public static string? ParseLabel(string name) =>
        name.Length > LabelPrefix.Length && name.StartsWith(LabelPrefix, StringComparison.Ordinal) && name[^1] == '"'
            ? name[LabelPrefix.Length..^1]
            : null;

    /// <summary>The first placeholders in a text that have no meaning.</summary>
    public static IEnumerable<string> Unknown(string? text) => text is null || !text.Contains("{{", StringComparison.Ordinal)
        ? []
        : Find(text).Select(found => found.Name).Where(name => !Fields.Contains(name) && ParseLabel(name) is null)
            .Distinct(StringComparer.Ordinal).Take(MaxReported);

    /// <summary>A text as messages quote it.</summary>
    public static string Quote(string text) => text.Length <= MaxQuoted ? $"'{text}'" : $"'{text.AsSpan(0, MaxQuoted)}…'";

    /// <summary>The first braces after which the rest is on one line.</summary>
    private static int? Opening(ReadOnlySpan<char> text)
    {
        var line = text.LastIndexOf('\n') + 1;
        if (text[..line].TrimEnd() is [.., '{', '{'] before)
            return before.Length - 2;
        return text[line..].IndexOf("{{") is >= 0 and var open ? line + open : null;
    }
}
