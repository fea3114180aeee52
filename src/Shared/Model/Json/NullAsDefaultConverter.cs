using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Orchestrator.Shared.Model.Json;

/// <summary>Reads null as the type's default. Go clients and hand-written ones send it for a value that is not set.</summary>
/// <param name="plain">Reads and writes everything else.</param>
internal sealed class NullAsDefaultConverter<T>(JsonConverter<T> plain) : JsonConverter<T> where T : struct
{
    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.TokenType == JsonTokenType.Null ? default : plain.Read(ref reader, typeToConvert, options);

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => plain.Write(writer, value, options);
}

/// <summary>Lists the converters that read null as a type's default.</summary>
internal static class NullAsDefaultConverter
{
    /// <summary>For every kind of value that the model has.</summary>
    internal static IEnumerable<JsonConverter> Converters =>
    [
        new NullAsDefaultConverter<bool>(JsonMetadataServices.BooleanConverter),
        new NullAsDefaultConverter<double>(JsonMetadataServices.DoubleConverter),
        new NullAsDefaultConverter<int>(JsonMetadataServices.Int32Converter),
        new NullAsDefaultConverter<uint>(JsonMetadataServices.UInt32Converter),
        new NullAsDefaultConverter<long>(JsonMetadataServices.Int64Converter),
        new NullAsDefaultConverter<ulong>(JsonMetadataServices.UInt64Converter),
    ];
}
