using System.Collections.Immutable;
using System.Globalization;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Compose;

/// <summary>A mapping of a stack file that is being made. Values that say nothing are left out.</summary>
internal sealed class YamlMap
{
    private readonly ImmutableArray<MappingEntry>.Builder entries = ImmutableArray.CreateBuilder<MappingEntry>();

    internal bool IsEmpty => entries.Count == 0;

    internal MappingNode Node => new(default, entries.ToImmutable());

    internal static ComposeNode Text(string text) => new ScalarNode(default, text, ScalarForm.Quoted);

    internal static SequenceNode List(IEnumerable<ComposeNode> items) => new(default, [.. items]);

    internal static YamlMap From(IEnumerable<KeyValuePair<string, string>> pairs) =>
        pairs.Aggregate(new YamlMap(), (map, pair) => map.Add(pair.Key, Text(pair.Value)));

    /// <summary>Variables, of which one without <c>=</c> has no value.</summary>
    internal static YamlMap Variables(IEnumerable<string> env) => env.Select(e => e.Split('=', 2))
        .Aggregate(new YamlMap(), (map, pair) => map.Add(pair[0], pair.Length > 1 ? Text(pair[1]) : Plain("")));

    internal YamlMap Add(string key, ComposeNode? value)
    {
        if (value is not (null or SequenceNode { Items.IsEmpty: true }))
            entries.Add(new(key, default, value));
        return this;
    }

    internal YamlMap Add(string key, string? text) => Add(key, string.IsNullOrEmpty(text) ? null : Text(text));

    internal YamlMap Add(string key, IEnumerable<string>? texts) => Add(key, List((texts ?? []).Select(Text)));

    /// <summary>Adds a mapping unless it is empty.</summary>
    internal YamlMap Add(string key, YamlMap map) => Add(key, map.IsEmpty ? null : map.Node);

    internal YamlMap Add(string key, IEnumerable<KeyValuePair<string, string>>? pairs) => Add(key, From(pairs ?? []));

    /// <summary>Adds <c>true</c>, or nothing.</summary>
    internal YamlMap Add(string key, bool isSet) => Add(key, isSet ? Plain("true") : null);

    /// <summary>For a key whose default is true.</summary>
    internal YamlMap AddDisabled(string key, bool isDisabled) => Add(key, isDisabled ? Plain("false") : null);

    /// <summary>Adds a number unless it is zero.</summary>
    internal YamlMap Add(string key, decimal number) => Add(key, number == 0 ? null : Number(number));

    /// <summary>Adds a time, also if it is zero.</summary>
    internal YamlMap Add(string key, TimeSpan? time) => Add(key, time is { } span ? Plain(GoDuration.Format(span)) : null);

    /// <summary>Adds a time of a type for which zero means that it is not set.</summary>
    internal YamlMap AddSet(string key, TimeSpan time) => Add(key, time == TimeSpan.Zero ? null : (TimeSpan?)time);

    internal static ComposeNode Number(decimal number) => Plain(number.ToString(CultureInfo.InvariantCulture));

    private static ScalarNode Plain(string text) => new(default, text, ScalarForm.Plain);
}
