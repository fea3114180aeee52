namespace Orchestrator.Shared.Templates;

/// <summary>The plain placeholders, such as <c>{{.Task.Slot}}</c>: the templates that nodes of every release know.</summary>
/// <remarks>Beside plain placeholders, braces that Go would refuse are text. Stored services have such values.</remarks>
public static class TaskPlaceholders
{
    private const string LabelPrefix = "index .Service.Labels \"";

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

    /// <summary>Whether the text has no placeholders but plain ones.</summary>
    public static bool AreAllPlain(string text) => Find(text).All(found => Fields.Contains(found.Name) || IsLabel(found.Name));

    private static bool IsLabel(string name) => name.StartsWith(LabelPrefix, StringComparison.Ordinal)
        && name.IndexOf('"', LabelPrefix.Length) == name.Length - 1;

    /// <summary>The first braces after which the rest is on one line.</summary>
    private static int? Opening(ReadOnlySpan<char> text)
    {
        var line = text.LastIndexOf('\n') + 1;
        if (text[..line].TrimEnd() is [.., '{', '{'] before)
            return before.Length - 2;
        return text[line..].IndexOf("{{") is >= 0 and var open ? line + open : null;
    }
}
