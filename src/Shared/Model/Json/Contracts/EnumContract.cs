using System.Globalization;
using System.Text;
using System.Text.Json;

namespace Orchestrator.Shared.Model.Json.Contracts;

/// <summary>An enumeration: by its names if it has <see cref="JsonNamesAttribute"/> or the format asks for names, else by numbers.</summary>
public sealed class EnumContract(JsonContext context, object zero, bool isStrict, EnumName[] names) : JsonContract(zero.GetType())
{
    private readonly bool hasNames = isStrict || context.Has(JsonOptions.EnumNames);

    public override object Zero => zero;

    protected override object ReadValue(ref Utf8JsonReader reader) => reader.TokenType switch
    {
        JsonTokenType.String when hasNames => ReadName(ref reader),
        JsonTokenType.Null when isStrict => zero,
        JsonTokenType.Number when !isStrict && reader.TryGetInt64(out var number) && Enum.ToObject(Type, number) is var value
            && ToNumber(value) == number => value,
        _ => throw JsonErrors.WrongType(),
    };

    protected override void WriteValue(Utf8JsonWriter writer, object value)
    {
        foreach (var name in hasNames ? names : [])
        {
            if (!name.Value.Equals(value))
                continue;
            writer.WriteStringValue(name.Utf8);
            return;
        }

        writer.WriteNumberValue(isStrict ? throw new JsonException($"the value {ToNumber(value)} has no name") : ToNumber(value));
    }

    private static long ToNumber(object value) => Convert.ToInt64(value, CultureInfo.InvariantCulture);

    private object ReadName(ref Utf8JsonReader reader)
    {
        foreach (var name in names)
        {
            if (reader.ValueSpan.SequenceEqual(name.Utf8))
                return name.Value;
        }

        var text = ReadString(ref reader);
        if (text.Length == 0 && isStrict)
            return zero;
        foreach (var name in names)
        {
            if (name.Matches(text.Trim()))
                return name.Value;
        }

        throw JsonErrors.WrongType();
    }
}

/// <summary>The name of one value.</summary>
/// <param name="isExact">An attribute states the name. Other names are read in any case.</param>
public sealed class EnumName(object value, string name, bool isExact)
{
    internal object Value => value;

    internal byte[] Utf8 { get; } = Encoding.UTF8.GetBytes(name);

    internal bool Matches(string text) => text.Equals(name, isExact ? StringComparison.Ordinal : StringComparison.OrdinalIgnoreCase);
}
