using System.Globalization;
using System.Text.Json;

namespace Orchestrator.Shared.Templates;

/// <summary>The values in templates: JSON, records, strings, numbers, booleans, lists and maps. They print as in Go.</summary>
internal static class TemplateValues
{
    internal static object? Member(object? value, string name, int column)
    {
        if (value is TypedJson { Json.ValueKind: JsonValueKind.Object } typed)
            return typed.Member(name, column);
        switch (Plain(value))
        {
            case JsonElement { ValueKind: JsonValueKind.Object } map:
                if (map.TryGetProperty(name, out var member))
                    return member;
                // The API leaves out empty fields, so a missing field is an error only in a row of a table, not in an object of the API.
                if (IsRow(map))
                    throw new TemplateException(column,
                        $"there is no field '{name}'; the fields are {string.Join(", ", map.EnumerateObject().Select(p => p.Name))}");
                // Docker's templates use the names of Go's fields: APIVersion and ID where the JSON has ApiVersion and Id.
                return map.EnumerateObject().Where(p => string.Equals(p.Name, name, StringComparison.OrdinalIgnoreCase))
                    .Select(p => (object?)p.Value).FirstOrDefault();
            case TemplateRecord record:
                return record.Member(name, column);
            case IReadOnlyDictionary<string, string> labels:
                return labels.GetValueOrDefault(name) ?? throw new TemplateException(column, $"the map has no entry for the key '{name}'");
            case null:
                return null;
            default:
                throw new TemplateException(column, $"{Kind(value)} has no field '{name}'");
        }
    }

    private static bool IsRow(JsonElement map) =>
        map.EnumerateObject().All(p => p.Value.ValueKind == JsonValueKind.String) && map.EnumerateObject().Any();

    internal static object? Label(object? row, string label)
    {
        if (Plain(row) is not JsonElement { ValueKind: JsonValueKind.Object } map || !map.TryGetProperty("Labels", out var labels))
            return "";
        if (labels.ValueKind == JsonValueKind.Object)
            return labels.TryGetProperty(label, out var value) ? value : "";
        var pair = (Plain(labels) as string ?? "").Split(',').FirstOrDefault(p => p.StartsWith(label + "=", StringComparison.Ordinal));
        return pair is null ? "" : pair[(label.Length + 1)..];
    }

    /// <summary>Converts JSON's scalars to .NET values. Objects and arrays stay JSON.</summary>
    internal static object? Plain(object? value) =>
        (value as TypedJson)?.Json is { } known ? Plain(known) : value is not JsonElement json ? value : json.ValueKind switch
    {
        JsonValueKind.String => json.GetString(),
        JsonValueKind.True => true,
        JsonValueKind.False => false,
        JsonValueKind.Null or JsonValueKind.Undefined => null,
        JsonValueKind.Number => json.TryGetInt64(out var integer) ? (object)integer : json.GetDouble(),
        _ => json,
    };

    internal static bool IsTrue(object? value) => Plain(value) switch
    {
        null or false or 0L or 0d or "" => false,
        JsonElement { ValueKind: JsonValueKind.Array } list => list.GetArrayLength() > 0,
        JsonElement map => map.EnumerateObject().Any(),
        IReadOnlyList<object?> list => list.Count > 0,
        IReadOnlyDictionary<string, string> map => map.Count > 0,
        _ => true,
    };

    internal static IEnumerable<(object? Key, object? Item)> Items(object? value) =>
        value is TypedJson typed ? typed.Items() : Plain(value) switch
    {
        JsonElement { ValueKind: JsonValueKind.Array } list => list.EnumerateArray().Select((item, i) => ((object?)(long)i, (object?)item)),
        JsonElement map =>
            map.EnumerateObject().OrderBy(p => p.Name, StringComparer.Ordinal).Select(p => ((object?)p.Name, (object?)p.Value)),
        IReadOnlyList<object?> list => list.Select((item, i) => ((object?)(long)i, item)),
        IReadOnlyDictionary<string, string> map =>
            map.OrderBy(p => p.Key, StringComparer.Ordinal).Select(p => ((object?)p.Key, (object?)p.Value)),
        _ => [],
    };

    /// <summary>The items of <c>range 3</c>.</summary>
    internal static IEnumerable<(object? Key, object? Item)> Numbers(long count)
    {
        for (var i = 0L; i < count; i++)
            yield return (i, i);
    }

    /// <summary>The work of one pass over a value, in steps.</summary>
    internal static long Weight(object? value) => value switch
    {
        string text => text.Length / 64,
        IReadOnlyList<object?> list => list.Count,
        IReadOnlyDictionary<string, string> map => map.Sum(p => 1L + (p.Key.Length / 64)),
        _ => 0,
    };

    /// <summary>The type of a value, for a message.</summary>
    internal static string Kind(object? value) => Plain(value) switch
    {
        null => "no value",
        string => "a string",
        bool => "a boolean",
        long or double => "a number",
        JsonElement { ValueKind: JsonValueKind.Array } or IReadOnlyList<object?> => "a list",
        _ => "an object",
    };

    internal static string Print(object? value) => Plain(value) switch
    {
        null => "<no value>",
        string text => text,
        bool flag => flag ? "true" : "false",
        long number => number.ToString(CultureInfo.InvariantCulture),
        double number => number.ToString("R", CultureInfo.InvariantCulture),
        JsonElement { ValueKind: JsonValueKind.Array } list => $"[{string.Join(' ', list.EnumerateArray().Select(i => Print(i)))}]",
        JsonElement map => $"map[{string.Join(' ', map.EnumerateObject().OrderBy(p => p.Name, StringComparer.Ordinal).Select(p => $"{p.Name}:{Print(p.Value)}"))}]",
        IReadOnlyList<object?> list => $"[{string.Join(' ', list.Select(Print))}]",
        IReadOnlyDictionary<string, string> map => $"map[{string.Join(' ', Items(map).Select(p => $"{p.Key}:{p.Item}"))}]",
        TemplateRecord record => $"{{{string.Join(' ', record.Fields.Select(f => Print(f.Value)))}}}",
        var other => other.ToString() ?? "",
    };
}
