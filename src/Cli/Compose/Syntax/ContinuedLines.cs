using System.Text;
using Orchestrator.Shared.Compose;
using YamlDotNet.Core;

namespace Orchestrator.Cli.Compose.Syntax;

/// <summary>
/// A stack file's text, whose lines that continue a quoted string or a value in brackets can be indented. Docker takes them with any
/// indentation, because it has no meaning there. The parser insists on more than the key's.
/// </summary>
internal sealed class ContinuedLines
{
    /// <summary>More of them are left to the parser, which refuses them.</summary>
    private const int MaxLines = 10_000;

    /// <summary>Deeper than any mapping that <see cref="ComposeYaml"/> takes.</summary>
    private const int Width = 400;

    private readonly HashSet<int> indented = [];

    internal ContinuedLines(string text) => Text = text;

    private ContinuedLines(string text, List<int> starts)
    {
        var all = new StringBuilder(text.Length + starts.Count * Width);
        var (at, line) = (0, 1);
        foreach (var start in starts)
        {
            var before = text.AsSpan(at, start - at);
            line += before.Count('\n');
            indented.Add(line);
            all.Append(before).Append(' ', Width);
            at = start;
        }
        Text = all.Append(text.AsSpan(at)).ToString();
    }

    /// <summary>The text that the parser reads.</summary>
    internal string Text { get; }

    /// <summary>Whether the parser may have stopped because such a line is not indented. It explains any other fault.</summary>
    internal static bool MayCause(Exception fault) =>
        fault is InvalidOperationException
        || (fault is SyntaxErrorException && fault.Message.EndsWith("found wrong indentation.", StringComparison.Ordinal));

    /// <summary>The text with these lines indented; null if that is done already, or does not help.</summary>
    internal ContinuedLines? Indented() =>
        indented.Count == 0 && InnerLines.Find(Text) is { Count: > 0 and <= MaxLines } starts ? new(Text, starts) : null;

    /// <summary>The location in the file as the user wrote it.</summary>
    internal SourceLocation Original(SourceLocation at) =>
        indented.Contains(at.Line) ? at with { Column = Math.Max(1, at.Column - Width) } : at;
}
