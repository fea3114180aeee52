using System.Buffers;
using System.Text.Json;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Output;

/// <summary>Escapes every string of a response before it is laid out for people, so that no layout has to do it field by field.</summary>
internal static class EscapedJson
{
    internal static T Read<T>(JsonElement json)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer))
            Write(writer, json);
        return ModelJson.Type<T>().Read(buffer.WrittenSpan)
            ?? throw new InvalidDataException($"the daemon returned null instead of a {typeof(T).Name}");
    }

    private static void Write(Utf8JsonWriter writer, JsonElement json)
    {
        switch (json.ValueKind)
        {
            case JsonValueKind.Object:
                writer.WriteStartObject();
                foreach (var member in json.EnumerateObject())
                {
                    writer.WritePropertyName(ControlCharacters.Escape(member.Name));
                    if (IsCertificate(member))
                        member.Value.WriteTo(writer);
                    else
                        Write(writer, member.Value);
                }

                writer.WriteEndObject();
                break;
            case JsonValueKind.Array:
                writer.WriteStartArray();
                foreach (var item in json.EnumerateArray())
                    Write(writer, item);
                writer.WriteEndArray();
                break;
            case JsonValueKind.String:
                writer.WriteStringValue(ControlCharacters.Escape(json.GetString()!));
                break;
            default:
                json.WriteTo(writer);
                break;
        }
    }

    /// <summary>A node's root certificates keep their lines, if they have only the characters of PEM.</summary>
    private static bool IsCertificate(JsonProperty member) =>
        member is { Name: "TrustRoot", Value.ValueKind: JsonValueKind.String }
        && member.Value.GetString()!.Split('\n').All(line => line is "-----BEGIN CERTIFICATE-----" or "-----END CERTIFICATE-----"
            || line.All(c => char.IsAsciiLetterOrDigit(c) || c is '+' or '/' or '='));
}
