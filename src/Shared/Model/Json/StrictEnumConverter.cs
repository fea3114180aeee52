using System.Text.Json;
using System.Text.Json.Serialization;

namespace Orchestrator.Shared.Model.Json;

/// <summary>
/// Reads and writes an enumeration by its names only: a number could be read as a value that does not exist. Null and an empty text mean
/// unset, as for Docker.
/// </summary>
public sealed class StrictEnumConverter<T> : JsonConverterFactory where T : struct, Enum
{
    private readonly JsonStringEnumConverter<T> words = new(namingPolicy: null, allowIntegerValues: false);

    public override bool CanConvert(Type typeToConvert) => words.CanConvert(typeToConvert);

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        new NullAsDefaultConverter<T>((JsonConverter<T>)words.CreateConverter(typeToConvert, options)!);
}
