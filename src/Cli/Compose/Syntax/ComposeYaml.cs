using System.Collections.Immutable;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Streams;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Orchestrator.Cli.Compose.Syntax;

/// <summary>
/// Parses YAML into nodes with locations. Applies anchors and merge keys (<c>&lt;&lt;</c>, yaml.org/type/merge) and refuses duplicate keys.
/// </summary>
internal sealed class ComposeYaml
{
    /// <summary>YAML's own limit for a key without <c>?</c> before it.</summary>
    private const int MaxKeyLength = 1024;

    private readonly string file;
    private readonly ContinuedLines lines;
    private readonly ProblemList problems;
    private readonly BoundedYamlParser parser;
    private readonly Dictionary<string, ComposeNode> anchors = new(StringComparer.Ordinal);

    private ComposeYaml(string file, ContinuedLines lines, ProblemList problems) =>
        (this.file, this.lines, this.problems, parser) = (file, lines, problems, new(lines.Text));

    /// <summary>Null when the text is not YAML or not one mapping; the problem is in the list.</summary>
    internal static MappingNode? Parse(string file, string text, ProblemList problems)
    {
        var documents = ParseAll(file, text, problems);
        if (documents is [])
            ReportEmpty(file, problems);
        if (documents is [_, var second, ..])
            problems.Add(second.At, "a second document begins here; this file can have only one");
        return documents is [var only] ? only : null;
    }

    /// <summary>The documents that are not empty. Null when the text is not YAML or not mappings; the problem is in the list.</summary>
    internal static List<MappingNode>? ParseAll(string file, string text, ProblemList problems) => Parse(file, new(text), text, problems);

    internal static void ReportEmpty(string file, ProblemList problems) => problems.Add(new(file, 1, 1), "the file is empty");

    private static List<MappingNode>? Parse(string file, ContinuedLines lines, string text, ProblemList problems)
    {
        var yaml = new ComposeYaml(file, lines, problems);
        try
        {
            return yaml.Documents();
        }
        catch (Exception e) when (ContinuedLines.MayCause(e) && lines.Indented() is { } indented)
        {
            return Parse(file, indented, text, problems); // the list takes the same problem only once
        }
        catch (StackLimitException e)
        {
            problems.Add(e.At, e.Message);
            return null;
        }
        catch (YamlLimitException e)
        {
            problems.Add(lines.Original(new(file, (int)e.At.Line, (int)e.At.Column)), e.Message);
            return null;
        }
        catch (YamlException e)
        {
            var (at, message) = YamlErrorExplainer.Explain(file, text, e, (int)yaml.parser.Position.Line);
            problems.Add(yaml.lines.Original(at), message);
            return null;
        }
        catch (Exception e) when (e is InvalidOperationException or ArgumentException)
        {
            // YamlDotNet has no error of its own for these mistakes.
            var reached = yaml.parser.Position;
            problems.Add(yaml.lines.Original(new(file, (int)reached.Line, (int)reached.Column)), e is ArgumentException
                ? "not valid YAML: a tag or a Unicode escape before this place is invalid"
                : "not valid YAML: a bracket is not closed, a line in brackets is not indented, or text follows the end of the document ('...')");
            return null;
        }
    }

    private List<MappingNode>? Documents()
    {
        var documents = new List<MappingNode>();
        parser.Consume<StreamStart>();
        while (parser.TryConsume<DocumentStart>(out _))
        {
            var at = Here(parser.Current!);
            var node = Value();
            parser.Consume<DocumentEnd>();
            if (node is ScalarNode { IsNull: true })
                continue;
            if (node is not MappingNode mapping)
            {
                problems.Add(node?.At ?? at, $"a stack file is a mapping with the key 'services', not {node?.Kind ?? "this"}");
                return null;
            }

            documents.Add(mapping);
        }

        return documents;
    }

    private SourceLocation Here(ParsingEvent e) => lines.Original(new(file, (int)e.Start.Line, (int)e.Start.Column));

    private ComposeNode? Value()
    {
        if (parser.TryConsume<AnchorAlias>(out var alias))
        {
            if (!anchors.TryGetValue(alias.Value.Value, out var target))
            {
                problems.Add(Here(alias), $"alias '*{alias.Value.Value}' has no anchor '&{alias.Value.Value}' above it");
                return null;
            }
            return target;
        }
        var start = parser.Consume<NodeEvent>();
        var order = Order(start);
        ComposeNode node = start switch
        {
            Scalar scalar => Text(scalar) with { Order = order },
            SequenceStart => Sequence(start) with { Order = order },
            MappingStart => Mapping(start) with { Order = order },
            _ => throw new YamlException(start.Start, start.End, "unexpected " + start.GetType().Name),
        };
        if (!start.Anchor.IsEmpty)
            anchors[start.Anchor.Value] = node;
        return node;
    }

    private ScalarNode Text(Scalar scalar)
    {
        Suspect(scalar);
        var plain = scalar.Style is ScalarStyle.Plain or ScalarStyle.Any
            && !(scalar.Tag is { IsEmpty: false, IsNonSpecific: false } tag && tag.Value == "tag:yaml.org,2002:str");
        return new ScalarNode(Here(scalar), scalar.Value, plain ? ScalarForm.Plain : ScalarForm.Quoted);
    }

    /// <summary>Records look-alike characters, which may be the cause if this string has a problem.</summary>
    private void Suspect(Scalar scalar)
    {
        if (!Confusables.Any(scalar.Value))
            return;
        var written = lines.Text[(int)scalar.Start.Index..Math.Min((int)scalar.End.Index, lines.Text.Length)];
        if (Confusables.Find(written).FirstOrDefault() is var (index, found) && found is not null)
            problems.Suspect(Here(scalar), found.At(Here(scalar).Past(written.AsSpan(0, index))));
        if (scalar.Style == ScalarStyle.Plain && Confusables.FindLikelyMistake(written) is var (at, slip))
            problems.Warn($"{file}: {slip.At(Here(scalar).Past(written.AsSpan(0, at)))}, or put the value in quotes if you mean it");
    }

    private MergeMode Order(NodeEvent e)
    {
        if (e.Tag.IsEmpty || e.Tag.IsNonSpecific)
            return MergeMode.Merge;
        switch (e.Tag.Value)
        {
            case "!override":
                return MergeMode.Replace;
            case "!reset":
                return MergeMode.Remove;
            case ['t', 'a', 'g', ':', 'y', 'a', 'm', 'l', ..]:
                return MergeMode.Merge;
            default:
                problems.Add(Here(e), $"unknown tag '{e.Tag.Value}'; use !override and !reset");
                return MergeMode.Merge;
        }
    }

    private SequenceNode Sequence(NodeEvent start)
    {
        var items = ImmutableArray.CreateBuilder<ComposeNode>();
        while (!parser.TryConsume<SequenceEnd>(out _))
        {
            if (Value() is { } item)
                items.Add(item);
        }
        return new SequenceNode(Here(start), items.ToImmutable());
    }

    private MappingNode Mapping(NodeEvent start)
    {
        var own = new OrderedDictionary<string, MappingEntry>(StringComparer.Ordinal);
        var merged = new List<MappingEntry>();
        while (!parser.TryConsume<MappingEnd>(out _))
        {
            if (!parser.TryConsume<Scalar>(out var key))
            {
                problems.Add(Here(parser.Current!), "a key must be a string");
                Value();
                Value();
                continue;
            }
            Suspect(key);
            var at = Here(key);
            if (key.Value.Length > MaxKeyLength)
                throw new StackLimitException(at, $"the key is longer than {MaxKeyLength} characters");
            var isMerge = key.Value == "<<" && key.Style == ScalarStyle.Plain;
            var value = Value();
            if (value is null)
                continue;
            if (isMerge)
                Merge(value, merged);
            else if (!own.TryAdd(key.Value, new MappingEntry(key.Value, at, value)))
            {
                problems.Add(at, $"key '{key.Value}' is defined twice; the first is at line {own[key.Value].At.Line}");
                if (!problems.IsFull)
                    own[key.Value] = Joined(own[key.Value], value);
            }
        }
        var taken = own.Keys.ToHashSet(StringComparer.Ordinal);
        return new MappingNode(Here(start), [.. merged.Where(e => taken.Add(e.Key)), .. own.Values]);
    }

    /// <summary>Both mappings under one key, so that what only the second one declares is not reported as missing, too.</summary>
    private static MappingEntry Joined(MappingEntry first, ComposeNode second) => (first.Value, second) is (MappingNode a, MappingNode b)
        ? first with { Value = a with { Entries = [.. a.Entries, .. b.Entries.Where(e => a.Find(e.Key) is null)] } }
        : first;

    /// <summary>A mapping's own keys take precedence over merged ones, and earlier merged mappings over later ones.</summary>
    private void Merge(ComposeNode value, List<MappingEntry> into)
    {
        switch (value)
        {
            case MappingNode mapping:
                into.AddRange(mapping.Entries);
                break;
            case SequenceNode sequence when sequence.Items.All(i => i is MappingNode):
                into.AddRange(sequence.Items.Cast<MappingNode>().SelectMany(m => m.Entries));
                break;
            default:
                problems.Add(value.At, $"'<<' merges a mapping or a list of mappings, not {value.Kind}");
                break;
        }
    }
}
