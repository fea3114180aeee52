using System.Globalization;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>
/// Parses a service's <c>secrets</c> and <c>configs</c>. Each entry is a name, or a mapping with source, target, uid, gid and mode.
/// </summary>
internal static class PayloadReferenceParser
{
    private const uint ReadableByAll = 0x124; // 0444

    internal static List<ComposeReference> Read(MapReader body, string key)
    {
        var references = new List<ComposeReference>();
        foreach (var item in body.Items(key))
        {
            switch (item)
            {
                case ScalarNode { IsNull: false } name:
                    references.Add(new ComposeReference(name.Text, name.At, new ReferenceFile { Name = name.Text, Mode = ReadableByAll }));
                    break;
                case MappingNode map:
                    if (Long(body.Nested(map, key)) is { } reference)
                        references.Add(reference);
                    break;
                default:
                    body.Wrong(item, key, "a list of names or mappings");
                    break;
            }
        }
        foreach (var twice in references.GroupBy(r => r.File.Name, StringComparer.Ordinal).Where(g => g.Count() > 1))
            body.Problems.Add(twice.Last().At, $"{body.Subject}.{key} has more than one entry with the target '{twice.Key}'");
        return references;
    }

    private static ComposeReference? Long(MapReader map)
    {
        var source = map.TextOrNumber("source");
        var file = new ReferenceFile
        {
            Name = map.TextOrNumber("target") ?? source ?? "",
            Uid = Owner(map, "uid"),
            Gid = Owner(map, "gid"),
            Mode = map.Parse("mode", FileModeParser.OctalOrDecimal, ScalarType.Number) ?? ReadableByAll,
        };
        map.Close();
        if (source is not null)
            return new ComposeReference(source, map.At, file) { HasMode = map.Take("mode") is not null };
        if (!map.IsRefused("source"))
            map.Problems.Add(map.At, $"{map.Subject} needs a 'source': its name in the top-level section");
        return null;
    }

    private static string Owner(MapReader map, string key)
    {
        var text = map.TextOrNumber(key) ?? "0";
        if (!uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out _))
            map.Problems.Add(map.Take(key)!.At, $"{map.Subject}.{key} is '{text}', which is not a number");
        return text;
    }
}
