using System.Globalization;
using System.Text;
using Orchestrator.Shared.Compose;

namespace Orchestrator.Cli.Compose.Conversion;

/// <summary>
/// Writes a merged and interpolated stack file as YAML, with the keys in the order of the files. Each dollar sign is doubled, so that
/// reading the text again gives the same stack.
/// </summary>
internal static class ComposeWriter
{
    internal static string Write(MappingNode source) => WriteTemplate(Doubled(source));

    /// <summary>The same for a file whose variables were not filled in: its dollar signs stay as they are.</summary>
    internal static string WriteTemplate(MappingNode source)
    {
        var text = new StringBuilder();
        Mapping(source, 0, text, firstIndent: 0);
        return text.ToString();
    }

    private static MappingNode Doubled(MappingNode mapping) =>
        mapping with { Entries = [.. mapping.Entries.Select(e => e with { Value = Doubled(e.Value) })] };

    private static ComposeNode Doubled(ComposeNode node) => node switch
    {
        ScalarNode scalar => scalar with { Text = scalar.Text.Replace("$", "$$", StringComparison.Ordinal) },
        SequenceNode sequence => sequence with { Items = [.. sequence.Items.Select(Doubled)] },
        MappingNode mapping => Doubled(mapping),
        _ => throw new System.Diagnostics.UnreachableException(),
    };

    /// <param name="firstIndent">The indentation of the first key, which may follow a dash.</param>
    private static void Mapping(MappingNode mapping, int indent, StringBuilder text, int firstIndent)
    {
        foreach (var (i, entry) in mapping.Entries.Index())
        {
            text.Append(' ', i == 0 ? firstIndent : indent).Append(Quoted(entry.Key, plain: !entry.Key.All(char.IsAsciiDigit))).Append(':');
            Value(entry.Value, indent + 2, text);
        }
    }

    private static void Value(ComposeNode node, int indent, StringBuilder text)
    {
        switch (node)
        {
            case ScalarNode { IsNull: true }:
                text.Append('\n');
                break;
            case ScalarNode scalar when IsBlock(scalar.Text):
                Block(scalar.Text, indent, text);
                break;
            case ScalarNode scalar:
                text.Append(' ').Append(Quoted(scalar.Text, scalar.Form == ScalarForm.Plain)).Append('\n');
                break;
            case SequenceNode { Items.IsEmpty: true }:
                text.Append(" []\n");
                break;
            case MappingNode { Entries.IsEmpty: true }:
                text.Append(" {}\n");
                break;
            case MappingNode mapping:
                text.Append('\n');
                Mapping(mapping, indent, text, indent);
                break;
            case SequenceNode sequence:
                text.Append('\n');
                foreach (var item in sequence.Items)
                    Item(item, indent, text);
                break;
        }
    }

    private static void Item(ComposeNode item, int indent, StringBuilder text)
    {
        text.Append(' ', indent).Append('-');
        if (item is not MappingNode { Entries.IsEmpty: false } mapping)
        {
            Value(item, indent + 2, text);
            return;
        }
        Mapping(mapping, indent + 2, text, firstIndent: 1);
    }

    /// <summary>Whether YAML's literal block form keeps the text unchanged.</summary>
    private static bool IsBlock(string text) =>
        text.Contains('\n') && !char.IsWhiteSpace(text[0]) && !text.Contains(" \n", StringComparison.Ordinal) && text[^1] != ' '
            && text.All(c => c is '\n' or '\t' || !MustBeEscaped(c));

    private static void Block(string lines, int indent, StringBuilder text)
    {
        text.Append(" |").Append(lines.EndsWith("\n\n", StringComparison.Ordinal) ? "+" : lines.EndsWith('\n') ? "" : "-").Append('\n');
        foreach (var line in (lines.EndsWith('\n') ? lines[..^1] : lines).Split('\n'))
            (line.Length == 0 ? text : text.Append(' ', indent).Append(line)).Append('\n');
    }

    /// <summary>Control characters, YAML's other line breaks, and characters that editors or parsers silently drop.</summary>
    private static bool MustBeEscaped(char c) => char.IsControl(c) || c is '\u2028' or '\u2029' or '\uFEFF' or '\uFFFE' or '\uFFFF';

    /// <summary>Without quotes if every YAML parser reads the text as the same value.</summary>
    private static string Quoted(string text, bool plain)
    {
        var safe = text.Length > 0
            && text.All(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '-' or '.' or '/' or ' ' or '=' or '$' or '@' or '+')
            && text[0] is not ('-' or ' ' or '=' or '@') && text[^1] != ' ';
        var scalar = new ScalarNode(default, text, ScalarForm.Plain);
        if (safe && (plain || !(scalar.IsNull || scalar.IsBoolean || scalar.IsNumber || MightBeOther(text))))
            return text;
        var quoted = new StringBuilder("\"");
        foreach (var c in text)
        {
            _ = c switch
            {
                '\\' or '"' => quoted.Append('\\').Append(c),
                '\n' => quoted.Append("\\n"),
                '\t' => quoted.Append("\\t"),
                '\r' => quoted.Append("\\r"),
                _ when MustBeEscaped(c) => quoted.Append(CultureInfo.InvariantCulture, $"\\u{(int)c:X4}"),
                _ => quoted.Append(c),
            };
        }

        return quoted.Append('"').ToString();
    }

    /// <summary>Whether a parser might read a boolean of YAML 1.1, or a number in another base.</summary>
    private static bool MightBeOther(string text) =>
        text.ToLowerInvariant() is "yes" or "no" or "on" or "off" or "y" or "n" || char.IsAsciiDigit(text[0]);
}
