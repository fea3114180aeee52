using System.Text.Json;
using Orchestrator.Shared.Model.Json.Contracts;

namespace Orchestrator.Shared.Model.Json;

/// <summary>
/// Reads a command as the Engine API takes it: a list of strings, or one string, which is one argument. It is always written as a list.
/// </summary>
public sealed class StringOrListContract() : JsonContract(typeof(IReadOnlyList<string>))
{
    protected override object ReadValue(ref Utf8JsonReader reader)
    {
        if (reader.TokenType != JsonTokenType.StartArray)
            return new List<string> { ReadString(ref reader) };
        var words = new List<string>();
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
            words.Add(reader.TokenType == JsonTokenType.Null ? "" : ReadString(ref reader));
        return words;
    }

    protected override void WriteValue(Utf8JsonWriter writer, object value)
    {
        writer.WriteStartArray();
        foreach (var word in (IReadOnlyList<string>)value)
            writer.WriteStringValue(word);
        writer.WriteEndArray();
    }
}
