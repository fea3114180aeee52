using System.Buffers;
using System.Text.Json;
using Orchestrator.Shared.Model.Json.Contracts;

namespace Orchestrator.Shared.Http.Json;

/// <summary>
/// Reads null in a list or a map as Go does: as the empty value of the item's type. The model's lists and maps hold no nulls.
/// </summary>
internal static class NullItemNormalizer
{
    /// <summary>The body itself when it has no such null.</summary>
    internal static JsonElement Fill(JsonElement body, JsonContract type)
    {
        if (!Has(body, type))
            return body;
        var filled = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(filled))
            Copy(body, type, writer);
        using var document = JsonDocument.Parse(filled.WrittenMemory);
        return document.RootElement.Clone();
    }

    private static bool Has(JsonElement value, JsonContract type) => value.ValueKind switch
    {
        JsonValueKind.Array when type is ListContract { Item: var item } =>
            value.EnumerateArray().Any(i => i.ValueKind == JsonValueKind.Null || Has(i, item)),
        JsonValueKind.Object when type is MapContract { Item: var item } =>
            value.EnumerateObject().Any(i => i.Value.ValueKind == JsonValueKind.Null || Has(i.Value, item)),
        JsonValueKind.Object => value.EnumerateObject().Any(m => MemberOf(type, m.Name) is { } member && Has(m.Value, member)),
        _ => false,
    };

    private static void Copy(JsonElement value, JsonContract? type, Utf8JsonWriter writer)
    {
        if (type is null || value.ValueKind is not (JsonValueKind.Array or JsonValueKind.Object))
        {
            value.WriteTo(writer);
        }
        else if (value.ValueKind == JsonValueKind.Array)
        {
            var item = (type as ListContract)?.Item;
            writer.WriteStartArray();
            foreach (var each in value.EnumerateArray())
                CopyItem(each, item, writer);
            writer.WriteEndArray();
        }
        else
        {
            var item = (type as MapContract)?.Item;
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

    private static void CopyItem(JsonElement value, JsonContract? type, Utf8JsonWriter writer)
    {
        if (value.ValueKind != JsonValueKind.Null || type is null)
            Copy(value, type, writer);
        else if (type.Type == typeof(string))
            writer.WriteStringValue("");
        else if (type is ListContract or MapContract or ObjectContract)
            writer.WriteRawValue(type is ListContract ? "[]" : "{}");
        else
            writer.WriteNullValue(); // numbers and booleans read it as unset
    }

    private static JsonContract? MemberOf(JsonContract type, string name) => (type as ObjectContract)?.Find(name)?.Contract;
}
