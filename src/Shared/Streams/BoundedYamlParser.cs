using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Orchestrator.Shared.Streams;

/// <summary>The parser of all YAML that orch reads. It bounds the size and the depth of a text as they are with aliases expanded.</summary>
public sealed class BoundedYamlParser : IParser
{
    /// <summary>A value counts again for each alias that refers to it, and each 256 characters of a string count as one more.</summary>
    internal const int MaxValues = 50_000;

    /// <summary>The nesting of mappings and lists.</summary>
    internal const int MaxLevels = 100;

    private const int CharactersPerValue = 256;

    private readonly Scanner scanner;
    private readonly Parser parser;
    private readonly Dictionary<string, Extent> anchors = new(StringComparer.Ordinal);
    private readonly Stack<OpenNode> open = [];
    private long values;

    public BoundedYamlParser(string text)
    {
        scanner = new(new StringReader(text), skipComments: true);
        parser = new(scanner);
    }

    public ParsingEvent? Current => parser.Current;

    /// <summary>The place up to which the text has been scanned.</summary>
    public Mark Position => scanner.CurrentPosition;

    /// <exception cref="YamlLimitException">The next event is beyond a limit.</exception>
    public bool MoveNext()
    {
        if (!parser.MoveNext())
            return false;
        switch (parser.Current)
        {
            case AnchorAlias alias:
                var target = anchors.GetValueOrDefault(alias.Value.Value) ?? new(0, 0);
                Add(alias, target.Values, target.Levels);
                break;
            case Scalar scalar:
                var length = scalar.Value.Length / CharactersPerValue;
                Add(scalar, open.TryPeek(out var parent) && parent.ExpectsKey ? length : length + 1, 0);
                Remember(scalar, new(length + 1, 0));
                break;
            case NodeEvent start:
                Add(start, 1, 1);
                open.Push(new(start, values - 1));
                break;
            case MappingEnd or SequenceEnd:
                var node = open.Pop();
                Remember(node.Start, new(values - node.ValuesBefore, node.Levels + 1));
                if (open.TryPeek(out var around))
                    around.Levels = Math.Max(around.Levels, node.Levels + 1);
                break;
        }

        return true;
    }

    private void Add(ParsingEvent at, long count, int levels)
    {
        if ((values += count) > MaxValues)
        {
            var note = anchors.Count > 0 ? ", counting every use of its aliases" : "";
            throw new YamlLimitException(at.Start, $"the file has more than {MaxValues} values up to here{note}");
        }

        if (open.Count + levels > MaxLevels)
            throw new YamlLimitException(at.Start, $"mappings and lists are nested more than {MaxLevels} levels deep");
        if (open.TryPeek(out var parent))
            (parent.Children, parent.Levels) = (parent.Children + 1, Math.Max(parent.Levels, levels));
    }

    private void Remember(NodeEvent node, Extent extent)
    {
        if (!node.Anchor.IsEmpty)
            anchors[node.Anchor.Value] = extent;
    }

    private sealed record Extent(long Values, int Levels);

    /// <summary>A mapping or a list whose end has not come yet.</summary>
    private sealed record OpenNode(NodeEvent Start, long ValuesBefore)
    {
        internal int Children { get; set; }

        /// <summary>The levels below it.</summary>
        internal int Levels { get; set; }

        internal bool ExpectsKey => Start is MappingStart && Children % 2 == 0;
    }
}

/// <summary>A YAML text is larger or deeper than <see cref="BoundedYamlParser"/> allows.</summary>
public sealed class YamlLimitException(Mark at, string message) : Exception(message)
{
    public Mark At { get; } = at;
}
