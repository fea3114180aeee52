using System.Text.Json;

namespace Orchestrator.Shared.Model.Json.Contracts;

/// <summary>The JSON form of one type in one <see cref="JsonContext"/>.</summary>
/// <remarks>
/// Values are passed as objects, so all types share the machine code of a few contracts. The framework's serialiser is generic over each
/// type and property instead, which took 16 MB of the release binary.
/// </remarks>
public abstract class JsonContract(Type type, bool canBeNull = false)
{
    private readonly bool isNullable = canBeNull || !type.IsValueType;

    public Type Type => type;

    /// <summary>The type's default.</summary>
    public virtual object? Zero => null;

    /// <summary>The contract of a list's items or a map's values.</summary>
    public virtual JsonContract? Item => null;

    /// <inheritdoc cref="JsonType{T}.Read(ReadOnlySpan{byte})"/>
    public object? Parse(ReadOnlySpan<byte> utf8)
    {
        var reader = new Utf8JsonReader(utf8);
        try
        {
            reader.Read();
            var value = Read(ref reader);
            reader.Read(); // refuses anything after the value
            return value;
        }
        catch (JsonException failure)
        {
            throw JsonErrors.Locate(failure, utf8, (int)reader.TokenStartIndex);
        }
    }

    /// <summary>The reader is on the value's first token, and ends on its last.</summary>
    public object? Read(ref Utf8JsonReader reader) => isNullable && reader.TokenType == JsonTokenType.Null ? null : ReadValue(ref reader);

    public void Write(Utf8JsonWriter writer, object? value)
    {
        if (value is null)
            writer.WriteNullValue();
        else
            WriteValue(writer, value);
    }

    /// <summary>Reads the name of a map's entry.</summary>
    public virtual object ParseKey(string name) => throw new NotSupportedException($"a {type.Name} cannot be the key of a JSON object");

    /// <summary>Gets the token null only if the type cannot be null.</summary>
    protected abstract object? ReadValue(ref Utf8JsonReader reader);

    protected abstract void WriteValue(Utf8JsonWriter writer, object value);

    /// <summary>Reads a string or a member's name.</summary>
    protected static string ReadString(ref Utf8JsonReader reader)
    {
        if (reader.TokenType is not (JsonTokenType.String or JsonTokenType.PropertyName))
            throw JsonErrors.WrongType();
        try
        {
            return reader.GetString()!;
        }
        catch (InvalidOperationException invalid)
        {
            throw new JsonException("the text is not valid Unicode", invalid);
        }
    }

    protected static void Expect(ref Utf8JsonReader reader, JsonTokenType token)
    {
        if (reader.TokenType != token)
            throw JsonErrors.WrongType();
    }
}
