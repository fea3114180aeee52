using System.Globalization;
using System.Text;
using System.Text.Json;

namespace Orchestrator.Shared.Model.Json.Contracts;

/// <summary>An integer of any size, or a double.</summary>
internal sealed class NumberContract(JsonContext context, object zero) : JsonContract(zero.GetType())
{
    private readonly TypeCode code = Type.GetTypeCode(zero.GetType());

    public override object Zero => zero;

    public override object ParseKey(string name) => Parse(name) ?? throw JsonErrors.WrongType();

    protected override object ReadValue(ref Utf8JsonReader reader) => reader.TokenType switch
    {
        JsonTokenType.Number => ReadNumber(ref reader),
        JsonTokenType.Null when context.Has(JsonOptions.NullAsZero) => zero,
        JsonTokenType.String when context.Has(JsonOptions.QuotedNumbers) => Parse(ReadString(ref reader)),
        _ => null,
    } ?? throw JsonErrors.WrongType();

    protected override void WriteValue(Utf8JsonWriter writer, object value)
    {
        switch (code)
        {
            case TypeCode.Double:
                writer.WriteNumberValue((double)value);
                break;
            case TypeCode.UInt64:
                writer.WriteNumberValue((ulong)value);
                break;
            default:
                writer.WriteNumberValue(value switch { int small => small, long large => large, _ => Convert.ToInt64(value, null) });
                break;
        }
    }

    private object? Parse(string text)
    {
        const NumberStyles Plain = NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint;
        if (!decimal.TryParse(text, Plain, CultureInfo.InvariantCulture, out var number))
            return null;
        var reader = new Utf8JsonReader(Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture)));
        reader.Read();
        return ReadNumber(ref reader);
    }

    /// <summary>Null if the number is out of range, or has a fraction that the type has not.</summary>
    private object? ReadNumber(ref Utf8JsonReader reader) => code switch
    {
        TypeCode.Int32 when reader.TryGetInt32(out var number) => number,
        TypeCode.Int64 when reader.TryGetInt64(out var number) => number,
        TypeCode.UInt64 when reader.TryGetUInt64(out var number) => number,
        TypeCode.UInt32 when reader.TryGetUInt32(out var number) => number,
        TypeCode.UInt16 when reader.TryGetUInt16(out var number) => number,
        TypeCode.Byte when reader.TryGetByte(out var number) => number,
        TypeCode.Double when reader.TryGetDouble(out var number) => number,
        _ => (object?)null,
    };
}
