using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Orchestrator.Shared.Http.Json;

/// <summary>
/// Reads null in a list or a map as Go does: as the empty value of the item's type. The model's lists and maps hold no nulls.
/// </summary>
internal static class NullItemNormalizer
{
    /// <summary>The body itself when it has no such null.</summary>
    internal static JsonElement Fill(JsonElement body, JsonTypeInfo type)
    {
        if (!Has(body, type))
            return body;
        var filled = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(filled))
            Copy(body, type, writer);
        using var document = JsonDocument.Parse(filled.WrittenMemory);
        return document.RootElement.Clone();
    }

    private static bool Has(JsonElement value, JsonTypeInfo type) => value.ValueKind switch
    {
        JsonValueKind.Array when ItemOf(type, JsonTypeInfoKind.Enumerable) is { } item =>
            value.EnumerateArray().Any(i => i.ValueKind == JsonValueKind.Null || Has(i, item)),
        JsonValueKind.Object when ItemOf(type, JsonTypeInfoKind.Dictionary) is { } item =>
            value.EnumerateObject().Any(i => i.Value.ValueKind == JsonValueKind.Null || Has(i.Value, item)),
        JsonValueKind.Object => value.EnumerateObject().Any(m => MemberOf(type, m.Name) is { } member && Has(m.Value, member)),
        _ => false,
    };

    private static void Copy(JsonElement value, JsonTypeInfo? type, Utf8JsonWriter writer)
    {
        if (type is null || value.ValueKind is not (JsonValueKind.Array or JsonValueKind.Object))
        {
            value.WriteTo(writer);
        }
        else if (value.ValueKind == JsonValueKind.Array)
        {
            var item = ItemOf(type, JsonTypeInfoKind.Enumerable);
            writer.WriteStartArray();
            foreach (var each in value.EnumerateArray())
                CopyItem(each, item, writer);
            writer.WriteEndArray();
        }
        else
        {
            var item = ItemOf(type, JsonTypeInfoKind.Dictionary);
            writer.WriteStartObject();
            foreach (var member in value.EnumerateObject())
            {
                writer.WritePropertyName(member.Name);
                if (item is not null)
                    CopyItem(member.Value, item, writer);
                else
                    Copy(member.Value, MemberOf(type, member.Name), writer);
            }

            writer.WriteEndObject();
        }
    }

    private static void CopyItem(JsonElement value, JsonTypeInfo? type, Utf8JsonWriter writer)
    {
        if (value.ValueKind != JsonValueKind.Null || type is null)
            Copy(value, type, writer);
        else if (type.Type == typeof(string))
            writer.WriteStringValue("");
        else if (type.Kind == JsonTypeInfoKind.None)
            writer.WriteNullValue(); // numbers and booleans read it as unset
        else
            writer.WriteRawValue(type.Kind == JsonTypeInfoKind.Enumerable ? "[]" : "{}");
    }

    private static JsonTypeInfo? ItemOf(JsonTypeInfo type, JsonTypeInfoKind kind) =>
        type.Kind == kind && type.ElementType is { } item ? type.Options.GetTypeInfo(item) : null;

    private static JsonTypeInfo? MemberOf(JsonTypeInfo type, string name) =>
        type.Properties.FirstOrDefault(p => p.Name.Equals(name, StringComparison.OrdinalIgnoreCase)) is { } member
            ? type.Options.GetTypeInfo(member.PropertyType)
            : null;
}
