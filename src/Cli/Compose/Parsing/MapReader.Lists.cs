using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Compose;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>Reads lists, and pairs in both forms of compose.</summary>
internal sealed partial class MapReader
{
    internal IReadOnlyList<string> Texts(string key) => [.. Scalars(key, oneIsAList: false).Select(s => s.Text)];

    /// <summary>Like <see cref="Texts"/>, and keeps the strings that are empty because of their variables.</summary>
    internal IReadOnlyList<string> TextsOrEmpty(string key) =>
        Take(key, ScalarType.Text) is SequenceNode list ? [.. Scalars(list, key).Select(s => s.Text)] : Texts(key);

    internal IReadOnlyList<string> TextOrTexts(string key) => [.. Scalars(key, oneIsAList: true).Select(s => s.Text)];

    internal IReadOnlyList<ScalarNode> ScalarOrScalars(string key) => Scalars(key, oneIsAList: true);

    /// <summary>
    /// Like <see cref="ScalarOrScalars"/>, but skips strings that are empty because of their variables. Compose does so only for
    /// <c>dns</c>.
    /// </summary>
    internal IReadOnlyList<ScalarNode> ScalarOrFilledScalars(string key) =>
        Take(key, ScalarType.OptionalText) is SequenceNode list ? [.. Scalars(list, key).Where(s => !s.IsEmpty)] : ScalarOrScalars(key);

    internal IReadOnlyList<ComposeNode> Items(string key)
    {
        switch (Take(key, ScalarType.Text))
        {
            case null:
                return [];
            case SequenceNode sequence:
                return [.. sequence.Items.Where(i => !IsUnfilled(i, key))];
            case var node:
                Wrong(node, key, "a list");
                return [];
        }
    }

    /// <summary>Reads and closes each mapping of a list.</summary>
    /// <param name="mainKey">The key that the error about any other item names.</param>
    internal List<T> Mappings<T>(string key, string mainKey, Func<MapReader, T> read)
    {
        var values = new List<T>();
        foreach (var item in Items(key))
        {
            if (item is not MappingNode mapping)
            {
                Wrong(item, key, $"a list of mappings with a '{mainKey}'");
                continue;
            }

            var inner = Nested(mapping, key);
            values.Add(read(inner));
            inner.Close();
        }

        return values;
    }

    private IReadOnlyList<ScalarNode> Scalars(string key, bool oneIsAList)
    {
        switch (Take(key, ScalarType.Text))
        {
            case null:
                return [];
            case ScalarNode one when oneIsAList:
                return [one];
            case SequenceNode sequence:
                return [.. Scalars(sequence, key).Where(i => !IsUnfilled(i, key))];
            case var node:
                Wrong(node, key, oneIsAList ? "a string or a list of strings" : "a list of strings");
                return [];
        }
    }

    /// <summary>Reports an item that is empty because of its variables.</summary>
    private bool IsUnfilled(ComposeNode item, string key)
    {
        if (item is not ScalarNode { IsEmpty: true, IsNull: false })
            return false;
        problems.Add(item.At, $"{PathOf(key)} contains an empty string: its variables are empty or not set");
        return true;
    }

    /// <summary>All strings of a list, including those that are empty because of their variables.</summary>
    private List<ScalarNode> Scalars(SequenceNode sequence, string key)
    {
        foreach (var item in sequence.Items.Where(i => i is not ScalarNode { IsNull: false }))
            problems.Add(item.At, $"{PathOf(key)} must contain strings, not {item.Kind}");
        return [.. sequence.Items.OfType<ScalarNode>().Where(i => !i.IsNull)];
    }

    /// <summary>A command. A string is split as a shell would split it, and a list is used unchanged. Null if the key is absent.</summary>
    internal IReadOnlyList<string>? Words(string key)
    {
        switch (Take(key, ScalarType.Text))
        {
            case null:
                return null;
            case ScalarNode text:
                var words = ShellWords.Split(text.Text);
                if (words.Error is null)
                    return words.Value;
                problems.Add(text.At, $"{PathOf(key)}: {words.Error}");
                return null;
            case SequenceNode list:
                return [.. Scalars(list, key).Select(s => s.Text)];
            case var node:
                Wrong(node, key, "a string or a list of strings");
                return null;
        }
    }

    /// <summary>
    /// A mapping, or a list of <c>NAME=value</c>. A missing value is null. Items that are empty because of their variables are skipped.
    /// </summary>
    internal IReadOnlyList<PairNode> Pairs(string key, char separator = '=')
    {
        switch (Take(key, ScalarType.OptionalText))
        {
            case null:
                return [];
            case MappingNode mapping:
                foreach (var entry in mapping.Entries.Where(e => e.Value is not ScalarNode))
                    problems.Add(entry.Value.At, $"{PathOf(key)}.{entry.Key} must be a string, not {entry.Value.Kind}");
                return [.. mapping.Entries
                    .Where(e => e.Value is ScalarNode)
                    .Select(e => new PairNode(e.Key, e.Value is ScalarNode { IsNull: false } s ? s.Text : null, e.At))];
            case SequenceNode list:
                return [.. Scalars(list, key).Where(s => !s.IsEmpty).Select(s => Split(s, separator))];
            case var node:
                Wrong(node, key, "a mapping or a list of NAME=value");
                return [];
        }
    }

    /// <summary>Like <see cref="Pairs"/>, but a value in a mapping can be a list, which gives one pair for each item.</summary>
    internal IReadOnlyList<PairNode> PairsOrLists(string key, char separator)
    {
        if (Take(key) is not MappingNode pairs)
            return Pairs(key, separator);
        var entries = pairs.Entries.SelectMany(e => e.Value is SequenceNode list ? list.Items.Select(i => e with { Value = i }) : [e]);
        return new MapReader(map.With(key, pairs with { Entries = [.. entries] }), subject, problems, types).Pairs(key, separator);
    }

    /// <summary>Like <see cref="Pairs"/>, but a missing value is an empty string. If a name occurs twice, the last value is used.</summary>
    internal Dictionary<string, string> Labels(string key)
    {
        var labels = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var pair in Pairs(key))
        {
            if (pair.Name.Length == 0)
                problems.Add(pair.At, $"{PathOf(key)} contains a pair without a name");
            else
                labels[pair.Name] = pair.Value ?? "";
        }
        return labels;
    }

    private static PairNode Split(ScalarNode item, char separator)
    {
        var at = item.Text.IndexOf('=');
        if (at < 0 && separator != '=')
            at = item.Text.IndexOf(separator);
        return at < 0 ? new PairNode(item.Text, null, item.At) : new PairNode(item.Text[..at], item.Text[(at + 1)..], item.At);
    }
}

/// <summary>A name and its optional value, read from a mapping entry or from a <c>NAME=value</c> list item.</summary>
internal sealed record PairNode(string Name, string? Value, SourceLocation At);
