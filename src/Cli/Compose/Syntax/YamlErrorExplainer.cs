using Orchestrator.Shared.Compose;
using YamlDotNet.Core;

namespace Orchestrator.Cli.Compose.Syntax;

/// <summary>
/// Explains why a text is not valid YAML. The parser reports where the value began, or stops a line after the cause, so the cause is
/// searched between and around those lines.
/// </summary>
internal static class YamlErrorExplainer
{
    /// <summary>
    /// The location and the message for an exception of the parser, which was reading the line <paramref name="reached"/>.
    /// </summary>
    internal static (SourceLocation At, string Message) Explain(string file, string text, YamlException e, int reached)
    {
        var at = new SourceLocation(file, (int)e.Start.Line, (int)e.Start.Column);
        var (first, last) = ((int)e.Start.Line, Math.Max((int)e.End.Line, (int)e.Start.Line));
        var lines = text.ReplaceLineEndings("\n").Split('\n');
        if (Tab(file, lines, reached) is { } tab)
            return (tab, "the line is indented with a tab: YAML allows only spaces");
        var before = first - 1;
        while (before > 1 && lines[before - 1].TrimStart() is "" or ['#', ..])
            before--;
        var cause = Suspect(file, lines, first, last) ?? Suspect(file, lines, before, before);
        return (at, $"not valid YAML: {Message(e, at, lines)}{(cause is null ? "" : "; " + cause)}");
    }

    /// <summary>The first line of a block indented with tabs, at or next to the given line.</summary>
    private static SourceLocation? Tab(string file, string[] lines, int reached)
    {
        SourceLocation? found = null;
        for (var line = Math.Min(reached + 1, lines.Length); line > 0 && (line >= reached - 1 || found is not null); line--)
        {
            var indent = lines[line - 1].AsSpan().IndexOfAnyExcept(' ', '\t');
            if (indent > 0 && lines[line - 1].AsSpan(0, indent).IndexOf('\t') is >= 0 and var column)
                found = new SourceLocation(file, line, column + 1);
            else if (found is not null)
                break;
        }

        return found;
    }

    /// <summary>The first look-alike character outside comments.</summary>
    private static string? Suspect(string file, string[] lines, int first, int last)
    {
        for (var line = Math.Max(first, 1); line <= Math.Min(last, lines.Length); line++)
        {
            var comment = lines[line - 1].IndexOf(" #", StringComparison.Ordinal);
            var uncommented = comment < 0 ? lines[line - 1] : lines[line - 1][..comment];
            foreach (var (index, found) in Confusables.Find(uncommented))
                return found.At(new SourceLocation(file, line, index + 1));
        }

        return null;
    }

    private static string Message(YamlException e, SourceLocation at, string[] lines)
    {
        if (at.Line <= lines.Length && lines[at.Line - 1].StartsWith("```", StringComparison.Ordinal))
            return "``` marks code on a web page and is not part of the file: remove the line";
        var message = (e.InnerException?.Message ?? e.Message).TrimEnd('.');
        if (message.EndsWith("found character that cannot start any token", StringComparison.Ordinal) && at.Line <= lines.Length
            && at.Column <= lines[at.Line - 1].Length)
            return $"a value cannot begin with {lines[at.Line - 1][at.Column - 1]}: put it in quotes";
        if (message.EndsWith("found invalid mapping", StringComparison.Ordinal))
            return "there cannot be a key here: put a value that contains ': ' in quotes, and indent the keys of one mapping equally";
        return message.Length > 0 ? char.ToLowerInvariant(message[0]) + message[1..] : "unreadable";
    }
}
