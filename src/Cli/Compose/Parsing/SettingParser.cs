using System.Globalization;
using System.Text;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>One value below <c>x-orch</c>.</summary>
/// <param name="Key">The name of its <see cref="SettingKey"/>, or that of the mapping whose short form has the same value.</param>
/// <param name="Subject">Its path in the file.</param>
internal sealed record ComposeSetting(string Key, string Subject, string Text, SourceLocation At);

/// <summary>Reads the keys of a <see cref="SettingTable{T}"/> from a stack file, as texts. It reports only wrong shapes.</summary>
internal static class SettingParser
{
    /// <summary>Null if the setting is absent, or has a problem. The check of the spec judges the values' ranges.</summary>
    internal static T? Read<T>(MapReader extension, ServiceSetting<T> table)
        where T : class
    {
        var value = table.Blank;
        foreach (var (key, subject, text, at) in Read(extension, table.Keys))
        {
            if (table.Set(value, key, text) is { } next)
                value = next;
            else
                extension.Problems.Add(at, table.Find(key)!.Syntax.Describe(subject, text));
        }

        return extension.Take(table.Name) is null || extension.IsRefused(table.Name) ? null : value;
    }

    /// <param name="map">The caller closes it.</param>
    /// <param name="parent">The name of the mapping among the keys.</param>
    internal static List<ComposeSetting> Read(MapReader map, IReadOnlyList<SettingKey> keys, SettingKey? parent = null)
    {
        var found = new List<ComposeSetting>();
        foreach (var key in keys.Where(key => key.Parent == (parent?.Name ?? "") && !key.IsReadOnly))
        {
            var (subject, before) = ($"{map.Subject}.{key.Leaf}", found.Count);
            var name = key.IsRequired && parent?.Syntax.Shape is SettingShape.TextOrMapping or SettingShape.Command
                ? parent.Name
                : key.Name;
            switch (key.Syntax.Shape, map.Take(key.Leaf))
            {
                case (SettingShape.Mapping, _) or (SettingShape.TextOrMapping, MappingNode):
                case (SettingShape.Command, MappingNode) when keys.Any(other => other.Parent == key.Name):
                    if (map.Map(key.Leaf) is not { } inner)
                        break;
                    found.AddRange(Read(inner, keys, key));
                    inner.Close();
                    break;
                case (SettingShape.Mappings, { } list):
                    found.Add(new(name, subject, SettingItems.Format(map.Mappings(key.Leaf, MainKey(keys, key), ReadItem)), list.At));
                    break;
                case (SettingShape.Pairs, _):
                    found.AddRange(map.Pairs(key.Leaf)
                        .Select(pair => new ComposeSetting($"{name}.{pair.Name}", $"{subject}.{pair.Name}", pair.Value ?? "", pair.At)));
                    break;
                case (SettingShape.List, not ScalarNode and var list):
                    found.AddRange(map.ScalarOrScalars(key.Leaf).Select(item => new ComposeSetting(name, subject, item.Text, list!.At)));
                    break;
                case (not SettingShape.Command, MappingNode or SequenceNode):
                    map.Wrong(map.Take(key.Leaf)!, key.Leaf, key.Syntax.Expected);
                    break;
                case (var shape, { } node) when ReadText(map, key.Leaf, shape) is { } text:
                    found.Add(new(name, subject, text, node.At));
                    break;
            }

            if (key.IsRequired && map.Lacks(key.Leaf))
                map.Problems.Add(map.At, $"{map.Subject} needs the key '{key.Leaf}'");
            else if (key.IfEmpty is { } advice && found.Count == before && map.LocationOf(key.Leaf) is { } at && !map.IsRefused(key.Leaf))
                map.Problems.Add(at, $"{subject} is empty: {advice}");

            Dictionary<string, string> ReadItem(MapReader item) =>
                Read(item, keys, key).ToDictionary(one => one.Key[(key.Name.Length + 1)..], one => one.Text, StringComparer.Ordinal);
        }

        return found;
    }

    /// <summary>Spells a number or a duration of a file or a flag as labels do, which take fewer forms.</summary>
    internal static string Normalize(SettingShape shape, string text) => shape switch
    {
        SettingShape.Number when long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var n) => $"{n}",
        SettingShape.Duration => GoDurations.Normalize(text),
        _ => text,
    };

    private static string MainKey(IReadOnlyList<SettingKey> keys, SettingKey list) => keys.First(key => key.Parent == list.Name).Leaf;

    private static string? ReadText(MapReader map, string key, SettingShape shape) => (shape, map.Take(key)) switch
    {
        (SettingShape.Word or SettingShape.List, ScalarNode word) =>
            MapReader.Boolean(word.Text) is null ? word.Text : map.Flag(key) == true ? "true" : "false",
        (SettingShape.Command, not ScalarNode) => map.Words(key) is { } words ? Encoding.UTF8.GetString(ModelJson.Write(words)) : null,
        _ => (shape == SettingShape.Number ? map.NumberOrText(key) : map.TextOrNumber(key)) is { } text ? Normalize(shape, text) : null,
    };
}
