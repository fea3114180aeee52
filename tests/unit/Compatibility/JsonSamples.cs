using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization;
using Orchestrator.Tests.Doubles;
using Orchestrator.Tests.Unit.Records;

namespace Orchestrator.Tests.Unit.Compatibility;

/// <summary>Sample values and their JSON. A converter has no contract to read, so only a sample shows its JSON type.</summary>
internal static class JsonSamples
{
    internal static object Create(Type type, Fill fill = Fill.Everything) => new RecordGenerator(new SeededRandom(1), fill).Make(type);

    internal static JsonElement Write(object value, JsonConverter converter, JsonSerializerOptions options)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer))
        {
            typeof(JsonConverter<>).MakeGenericType(converter.Type!).GetMethod(nameof(JsonConverter<>.Write))!
                .Invoke(converter, [writer, value, options]);
        }

        return JsonElement.Parse(buffer.WrittenSpan);
    }

    internal static string Kind(JsonElement value) =>
        value.ValueKind is JsonValueKind.True or JsonValueKind.False ? "boolean" : value.ValueKind.ToString().ToLowerInvariant();
}
