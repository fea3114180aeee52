using System.Collections.Immutable;
using System.Text.Json;

namespace Orchestrator.Shared.Model.Json.Contracts;

/// <summary>A dictionary as a JSON object.</summary>
public abstract class MapContract(Type type, JsonContract item) : JsonContract(type)
{
    public override JsonContract Item => item;

    public static object ToImmutableDictionary<TKey, TValue>(Dictionary<TKey, TValue> entries) where TKey : notnull =>
        ImmutableDictionary.CreateRange(entries);

    public static object ToImmutableSortedDictionary<TKey, TValue>(Dictionary<TKey, TValue> entries) where TKey : notnull =>
        ImmutableSortedDictionary.CreateRange(entries);
}

/// <inheritdoc/>
/// <param name="convert">Makes the type from what was read; null if a <see cref="Dictionary{TKey, TValue}"/> is one.</param>
public sealed unsafe class MapContract<TKey, TValue>(
    Type type, JsonContract key, JsonContract item, delegate*<Dictionary<TKey, TValue>, object> convert) : MapContract(type, item)
    where TKey : notnull
{
    protected override object ReadValue(ref Utf8JsonReader reader)
    {
        Expect(ref reader, JsonTokenType.StartObject);
        var entries = new Dictionary<TKey, TValue>();
        while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
        {
            var name = (TKey)key.ParseKey(ReadString(ref reader));
            reader.Read();
            entries[name] = (TValue)Item.Read(ref reader)!;
        }

        return convert is null ? entries : convert(entries);
    }

    protected override void WriteValue(Utf8JsonWriter writer, object value)
    {
        writer.WriteStartObject();
        foreach (var entry in (IEnumerable<KeyValuePair<TKey, TValue>>)value)
        {
            writer.WritePropertyName(entry.Key.ToString() ?? "");
            Item.Write(writer, entry.Value);
        }

        writer.WriteEndObject();
    }
}
