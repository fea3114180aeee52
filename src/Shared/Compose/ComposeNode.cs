using System.Collections.Immutable;

namespace Orchestrator.Shared.Compose;

/// <summary>A location in a file. Lines and columns count from 1.</summary>
public readonly record struct SourceLocation(string File, int Line, int Column) : IComparable<SourceLocation>
{
    public int CompareTo(SourceLocation other)
    {
        var byFile = string.CompareOrdinal(File, other.File);
        if (byFile != 0)
            return byFile;
        var byLine = Line.CompareTo(other.Line);
        return byLine != 0 ? byLine : Column.CompareTo(other.Column);
    }

    public override string ToString() => $"{File}:{Line}:{Column}";

    /// <summary>The location after a text that begins here.</summary>
    public SourceLocation Past(ReadOnlySpan<char> text)
    {
        var last = text.LastIndexOfAny('\n', '\r');
        if (last < 0)
            return this with { Column = Column + text.Length };
        var lines = 0;
        for (var i = 0; i <= last; i++)
        {
            if (text[i] == '\n' || (text[i] == '\r' && (i == last || text[i + 1] != '\n')))
                lines++;
        }

        return this with { Line = Line + lines, Column = text.Length - last };
    }
}

/// <summary>
/// The merge mode of a value in a later file over the value from an earlier one: compose's tags <c>!override</c> and <c>!reset</c>.
/// </summary>
public enum MergeMode
{
    Merge,
    Replace,
    Remove,
}

/// <summary>A YAML value with its location in the file. Anchors, aliases and merge keys are already applied.</summary>
public abstract record ComposeNode(SourceLocation At)
{
    public MergeMode Order { get; init; }

    /// <summary>The kind of value, as messages name it.</summary>
    public abstract string Kind { get; }

    /// <summary>Whether the two values are equal, regardless of their locations.</summary>
    public bool IsSame(ComposeNode other) => ReferenceEquals(this, other) || (this, other) switch
    {
        (ScalarNode a, ScalarNode b) => a.Text == b.Text,
        (SequenceNode a, SequenceNode b) =>
            a.Items.Length == b.Items.Length && a.Items.Zip(b.Items).All(pair => pair.First.IsSame(pair.Second)),
        (MappingNode a, MappingNode b) =>
            a.Entries.Length == b.Entries.Length && a.Entries.All(entry => b.Find(entry.Key) is { } same && entry.Value.IsSame(same.Value)),
        _ => false,
    };
}

/// <summary>The style of a scalar in its file.</summary>
public enum ScalarForm
{
    /// <summary>Without quotes. Only such a scalar can be null, a number or a boolean.</summary>
    Plain,
    Quoted,

    /// <summary>
    /// With variables filled in. Such a scalar is a string, whatever the variables contain, even if it is empty or <c>null</c>.
    /// </summary>
    Filled,
}

/// <summary>A single YAML value, kept as text with the form in which it was written.</summary>
public sealed record ScalarNode(SourceLocation At, string Text, ScalarForm Form) : ComposeNode(At)
{
    /// <summary>The text begins with an absolute path, which its file has as a relative one.</summary>
    public bool WasRelative { get; init; }

    public bool IsNull => Form == ScalarForm.Plain && Text is "" or "~" or "null" or "Null" or "NULL";

    /// <summary>
    /// Whether the key counts as absent, as in <c>replicas: ${REPLICAS:-}</c>: the value is null, or its variables are empty.
    /// </summary>
    public bool IsEmpty => IsNull || (Form == ScalarForm.Filled && Text.Length == 0);

    public bool IsBoolean => Form == ScalarForm.Plain && Text is "true" or "false" or "True" or "False" or "TRUE" or "FALSE";

    public bool IsNumber => Form == ScalarForm.Plain && Text.Length > 0 && (char.IsAsciiDigit(Text[0]) || Text[0] is '-' or '+' or '.')
        && double.TryParse(Text, System.Globalization.CultureInfo.InvariantCulture, out _);

    public override string Kind => IsNull ? "nothing" : IsBoolean ? "a boolean" : IsNumber ? "a number" : "a string";
}

/// <summary>A YAML list in a Compose file, with its items in order.</summary>
public sealed record SequenceNode(SourceLocation At, ImmutableArray<ComposeNode> Items) : ComposeNode(At)
{
    public override string Kind => "a list";
}

/// <summary>A YAML mapping in a Compose file, whose entries keep their order and can be found by key.</summary>
public sealed record MappingNode(SourceLocation At, ImmutableArray<MappingEntry> Entries) : ComposeNode(At)
{
    /// <summary>A search through so few entries is as fast as an index.</summary>
    private const int MaxSearched = 16;

    /// <summary>The entries by key. <c>with</c> copies this field, so it is valid only for the entries that it names.</summary>
    private (ImmutableArray<MappingEntry> Entries, Dictionary<string, MappingEntry> ByKey) index;

    public override string Kind => "a mapping";

    public bool Equals(MappingNode? other) => other is not null && base.Equals(other) && Entries == other.Entries;

    public override int GetHashCode() => HashCode.Combine(At, Entries);

    public MappingEntry? Find(string key)
    {
        if (Entries.Length <= MaxSearched)
            return Entries.FirstOrDefault(entry => entry.Key == key);
        if (index.Entries != Entries)
            index = (Entries, Entries.DistinctBy(e => e.Key, StringComparer.Ordinal).ToDictionary(e => e.Key, StringComparer.Ordinal));
        return index.ByKey.GetValueOrDefault(key);
    }

    /// <summary>The mapping with another value for the key. A new key is added at the end.</summary>
    public MappingNode With(string key, ComposeNode value) => Find(key) is { } entry
        ? this with { Entries = Entries.Replace(entry, entry with { Value = value }) }
        : this with { Entries = Entries.Add(new MappingEntry(key, value.At, value)) };

    public MappingNode Without(params ReadOnlySpan<string> keys)
    {
        var gone = keys.ToArray();
        return this with { Entries = Entries.RemoveAll(e => gone.Contains(e.Key)) };
    }

    /// <summary>Changes the value of the key, if the key is present.</summary>
    public MappingNode Change(string key, Func<ComposeNode, ComposeNode> change) =>
        Find(key) is { } entry ? With(key, change(entry.Value)) : this;

    /// <summary>Changes every mapping in a section, for example every service in <c>services</c>.</summary>
    public MappingNode Each(string section, Func<MappingNode, MappingNode> change) => Change(section, all => all is MappingNode map
        ? map with { Entries = [.. map.Entries.Select(e => e.Value is MappingNode inner ? e with { Value = change(inner) } : e)] }
        : all);
}

/// <summary>One key of a YAML mapping, with its location in the file and its value.</summary>
public sealed record MappingEntry(string Key, SourceLocation At, ComposeNode Value);
