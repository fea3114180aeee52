using System.Text.Json;

namespace Orchestrator.Shared.Model.Json;

/// <summary>
/// Reads single members of a document. A member that is null or of another kind counts as absent, and so do the members of an absent one.
/// </summary>
/// <remarks>For commands that need few members of a large response, and for documents that have no type in the model.</remarks>
public static class JsonProperties
{
    public static JsonElement Member(this JsonElement parent, string name) =>
        parent.ValueKind == JsonValueKind.Object && parent.TryGetProperty(name, out var member) ? member : default;

    public static string? Text(this JsonElement parent, string name) => AsText(parent.Member(name));

    public static IEnumerable<string> Texts(this JsonElement parent, string name) => parent.Items(name).Select(AsText).OfType<string>();

    public static long? Number(this JsonElement parent, string name) =>
        parent.Member(name) is { ValueKind: JsonValueKind.Number } number && number.TryGetInt64(out var value) ? value : null;

    public static DateTimeOffset? Time(this JsonElement parent, string name) =>
        parent.Member(name) is { ValueKind: JsonValueKind.String } text && text.TryGetDateTimeOffset(out var time) ? time : null;

    public static IEnumerable<JsonElement> Items(this JsonElement parent, string name) =>
        parent.Member(name) is { ValueKind: JsonValueKind.Array } array ? array.EnumerateArray() : Enumerable.Empty<JsonElement>();

    private static string? AsText(JsonElement value) => value.ValueKind == JsonValueKind.String ? value.GetString() : null;
}
