using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Orchestrator.Shared.Model.Json;

/// <summary>
/// Reads and writes an enumeration by its names only: a number could be read as a value that does not exist. Null and an empty text mean
/// unset, as for Docker. The framework's converter would add 20 kB of machine code for each enumeration.
/// </summary>
public sealed class StrictEnumConverter<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicFields)] T> : JsonConverter<T>
    where T : struct, Enum
{
    private readonly EnumNames names = new(typeof(T));

    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Unsafe.BitCast<int, T>(names.Read(ref reader));

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
        names.Write(writer, Unsafe.BitCast<T, int>(value));
}

/// <summary>
/// The names of an enumeration in JSON. A member without <see cref="JsonStringEnumMemberNameAttribute"/> is read in any case.
/// </summary>
internal sealed class EnumNames
{
    private readonly Member[] members;

    internal EnumNames([DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicFields)] Type type) =>
        members = Array.ConvertAll(type.GetFields(BindingFlags.Public | BindingFlags.Static), field =>
        {
            var stated = field.GetCustomAttribute<JsonStringEnumMemberNameAttribute>()?.Name;
            return new Member((int)field.GetRawConstantValue()!, stated ?? field.Name, IgnoresCase: stated is null);
        });

    internal int Read(ref Utf8JsonReader reader)
    {
        if (reader.TokenType != JsonTokenType.String)
            return reader.TokenType == JsonTokenType.Null ? 0 : throw new JsonException();
        foreach (var member in members)
        {
            if (reader.ValueTextEquals(member.Encoded.EncodedUtf8Bytes))
                return member.Value;
        }

        if (reader.GetString() is not { Length: > 0 } text)
            return 0;
        var name = text.Trim();
        return Array.Find(members, m => name.Equals(m.Name, m.IgnoresCase ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal))
            ?.Value ?? throw new JsonException(); // the serialiser adds its message, with the type and the path
    }

    internal void Write(Utf8JsonWriter writer, int value)
    {
        foreach (var member in members)
        {
            if (member.Value != value)
                continue;
            writer.WriteStringValue(member.Encoded);
            return;
        }

        throw new JsonException($"the value {value} has no name");
    }

    private sealed record Member(int Value, string Name, bool IgnoresCase)
    {
        internal JsonEncodedText Encoded { get; } = JsonEncodedText.Encode(Name);
    }
}
