using System.Text.Json;

namespace Orchestrator.Shared.Model.Json;

/// <summary>
/// Reads single members of a document. A member that is null or of another kind counts as absent, and so do the members of an absent one.
/// </summary>
/// <remarks>For commands that need few members of a large response, and for documents that have no type in the model.</remarks>
public static class JsonProperties
{
    /// <exception cref="JsonException">The text is not a list, or <paramref name="read"/> cannot convert a value.</exception>
    public static List<T> ReadList<T>(byte[] body, Func<JsonElement, T> read)
    {
        using var list = JsonDocument.Parse(body);
        try
        {
            return [.. list.RootElement.EnumerateArray().Select(read)];
        }
        catch (Exception wrongKind) when (wrongKind is InvalidOperationException or FormatException)
        {
            throw new JsonException(wrongKind.Message, wrongKind);
        }
    }

    public static bool IsPresent(this JsonElement value) => value.ValueKind is not (JsonValueKind.Undefined or JsonValueKind.Null);

    public static JsonElement Member(this JsonElement parent, string name) =>
        parent.ValueKind == JsonValueKind.Object && parent.TryGetProperty(name, out var member) ? member : default;

    public static string? Text(this JsonElement parent, string name) => AsText(parent.Member(name));

    public static IEnumerable<string> Texts(this JsonElement parent, string name) => parent.Items(name).Select(AsText).OfType<string>();

    public static long? Number(this JsonElement parent, string name) =>
        parent.Member(name) is { ValueKind: JsonValueKind.Number } number && number.TryGetInt64(out var value) ? value : null;

    /// <exception cref="FormatException">The number is negative or has a fraction.</exception>
    public static ulong? Count(this JsonElement parent, string name) =>
        parent.Member(name) is { ValueKind: JsonValueKind.Number } number ? number.GetUInt64() : null;

    public static DateTimeOffset? Time(this JsonElement parent, string name) =>
        parent.Member(name) is { ValueKind: JsonValueKind.String } text && text.TryGetDateTimeOffset(out var time) ? time : null;

    /// <summary>For an enum whose wire names are its names in snake case. Null also for an unknown name.</summary>
    public static T? Choice<T>(this JsonElement parent, string name) where T : struct, Enum =>
        Enum.TryParse<T>(parent.Text(name)?.Replace("_", "", StringComparison.Ordinal), ignoreCase: true, out var read) ? read : null;

    public static IEnumerable<JsonElement> Items(this JsonElement parent, string name) =>
        parent.Member(name) is { ValueKind: JsonValueKind.Array } array ? array.EnumerateArray() : Enumerable.Empty<JsonElement>();

    public static Dictionary<string, T> Map<T>(this JsonElement parent, string name, Func<JsonElement, T> read)
    {
        var map = new Dictionary<string, T>(StringComparer.Ordinal);
        if (parent.Member(name) is { ValueKind: JsonValueKind.Object } entries)
        {
            foreach (var entry in entries.EnumerateObject())
                map[entry.Name] = read(entry.Value);
        }

        return map;
    }

    private static string? AsText(JsonElement value) => value.ValueKind == JsonValueKind.String ? value.GetString() : null;
}
