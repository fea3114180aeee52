using System.Text.Json;

namespace Orchestrator.Cli.Client;

/// <summary>
/// Reads single members of a response. The serialiser first builds the contracts of all types that a response could contain, which takes
/// up to a third of a short command's time. A member that is null is absent, and so are the members of an absent one.
/// </summary>
internal static class JsonMembers
{
    /// <exception cref="JsonException">The text is not a list, or a member has the wrong kind.</exception>
    internal static List<T> ReadList<T>(byte[] body, Func<JsonElement, T> read)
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

    internal static bool IsPresent(this JsonElement value) => value.ValueKind is not (JsonValueKind.Undefined or JsonValueKind.Null);

    internal static JsonElement Member(this JsonElement parent, string name) =>
        parent.IsPresent() && parent.TryGetProperty(name, out var member) ? member : default;

    internal static string? Text(this JsonElement parent, string name) =>
        parent.Member(name) is var text && text.IsPresent() ? text.GetString() : null;

    internal static long? Number(this JsonElement parent, string name) =>
        parent.Member(name) is var number && number.IsPresent() ? number.GetInt64() : null;

    internal static ulong? Count(this JsonElement parent, string name) =>
        parent.Member(name) is var number && number.IsPresent() ? number.GetUInt64() : null;

    /// <summary>For an enum whose wire names are its names in snake case. Null also for an unknown name.</summary>
    internal static T? Choice<T>(this JsonElement parent, string name) where T : struct, Enum =>
        Enum.TryParse<T>(parent.Text(name)?.Replace("_", "", StringComparison.Ordinal), ignoreCase: true, out var read) ? read : null;

    internal static List<T> Items<T>(this JsonElement parent, string name, Func<JsonElement, T> read) =>
        parent.Member(name) is var items && items.IsPresent() ? [.. items.EnumerateArray().Select(read)] : [];

    internal static Dictionary<string, T> Map<T>(this JsonElement parent, string name, Func<JsonElement, T> read)
    {
        var map = new Dictionary<string, T>(StringComparer.Ordinal);
        if (parent.Member(name) is var entries && entries.IsPresent())
        {
            foreach (var entry in entries.EnumerateObject())
                map[entry.Name] = read(entry.Value);
        }

        return map;
    }
}
