using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Text.Json;
using System.Text.Json.Nodes;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Model.Json.Contracts;

/// <summary>The contracts of the framework's types. The generator finds each by its type's name, and refuses a type without one.</summary>
public static class JsonScalars
{
    private static readonly object True = true, False = false;

    /// <summary>Saves an allocation for each flag that is written.</summary>
    public static object Box(bool value) => value ? True : False;

    public static JsonContract ForString(JsonContext context) => context.Share(new StringContract(context.Rewrite));

    public static JsonContract ForBoolean(JsonContext context) => context.Share(new BooleanContract(context));

    public static JsonContract ForByte(JsonContext context) => context.Share(new NumberContract(context, (byte)0));

    public static JsonContract ForUInt16(JsonContext context) => context.Share(new NumberContract(context, (ushort)0));

    public static JsonContract ForInt32(JsonContext context) => context.Share(new NumberContract(context, 0));

    public static JsonContract ForUInt32(JsonContext context) => context.Share(new NumberContract(context, 0U));

    public static JsonContract ForInt64(JsonContext context) => context.Share(new NumberContract(context, 0L));

    public static JsonContract ForUInt64(JsonContext context) => context.Share(new NumberContract(context, 0UL));

    public static JsonContract ForDouble(JsonContext context) => context.Share(new NumberContract(context, 0D));

    public static JsonContract ForByteArray(JsonContext context) => context.Share(new Base64Contract());

    public static JsonContract ForDateTimeOffset(JsonContext context) => context.Share(new TimeContract(context));

    public static JsonContract ForJsonElement(JsonContext context) => context.Share(new ElementContract());

    public static JsonContract ForJsonObject(JsonContext context) => context.Share(new NodeContract());

    public static JsonContract ForTimeSpan(JsonContext context) => context.Share(new TextContract(
        typeof(TimeSpan), "a duration",
        text => text.Trim() == text && TimeSpan.TryParseExact(text, "c", CultureInfo.InvariantCulture, out var span) ? span : null,
        TimeSpan.Zero));

    public static JsonContract ForIPAddress(JsonContext context) => context.Share(
        new TextContract(typeof(IPAddress), "an address", text => AddressText.TryRead(text, out var address) ? address : null));

    public static JsonContract ForIPNetwork(JsonContext context) => context.Share(new TextContract(
        typeof(IPNetwork), "a subnet", text => AddressText.TryReadNetwork(text, out var subnet) ? subnet : null, default(IPNetwork)));

    public static JsonContract ForPhysicalAddress(JsonContext context) => context.Share(
        new TextContract(typeof(PhysicalAddress), "a MAC address", text => PhysicalAddress.TryParse(text, out var mac) ? mac : null));

    private sealed class StringContract(Func<string, string>? rewrite) : JsonContract(typeof(string))
    {
        public override object ParseKey(string name) => name;

        protected override object ReadValue(ref Utf8JsonReader reader) => ReadString(ref reader);

        protected override void WriteValue(Utf8JsonWriter writer, object value) =>
            writer.WriteStringValue(rewrite is null ? (string)value : rewrite((string)value));
    }

    private sealed class BooleanContract(JsonContext context) : JsonContract(typeof(bool))
    {
        public override object Zero => False;

        protected override object ReadValue(ref Utf8JsonReader reader) => reader.TokenType switch
        {
            JsonTokenType.True => True,
            JsonTokenType.False => False,
            JsonTokenType.Null when context.Has(JsonOptions.NullAsZero) => False,
            _ => throw JsonErrors.WrongType(),
        };

        protected override void WriteValue(Utf8JsonWriter writer, object value) => writer.WriteBooleanValue((bool)value);
    }

    /// <summary>A value as the text of its <see cref="object.ToString"/>.</summary>
    private sealed class TextContract(Type type, string kind, Func<string, object?> parse, object? zero = null) : JsonContract(type)
    {
        public override object? Zero => zero;

        public override object ParseKey(string name) => parse(name) ?? throw new JsonException($"'{name}' is not {kind}");

        protected override object ReadValue(ref Utf8JsonReader reader) => ParseKey(ReadString(ref reader));

        protected override void WriteValue(Utf8JsonWriter writer, object value) => writer.WriteStringValue(value.ToString());
    }

    private sealed class Base64Contract() : JsonContract(typeof(byte[]))
    {
        protected override object ReadValue(ref Utf8JsonReader reader)
        {
            Expect(ref reader, JsonTokenType.String);
            if (reader.ValueIsEscaped)
                ReadString(ref reader); // refuses half a surrogate pair, for which the next call would throw another exception
            return reader.TryGetBytesFromBase64(out var bytes) ? bytes : throw JsonErrors.WrongType();
        }

        protected override void WriteValue(Utf8JsonWriter writer, object value) => writer.WriteBase64StringValue((byte[])value);
    }

    /// <summary>Reads any RFC 3339 time.</summary>
    private sealed class TimeContract(JsonContext context) : JsonContract(typeof(DateTimeOffset))
    {
        public override object Zero { get; } = default(DateTimeOffset);

        protected override object ReadValue(ref Utf8JsonReader reader)
        {
            Expect(ref reader, JsonTokenType.String);
            if (reader.ValueIsEscaped)
                ReadString(ref reader); // as for Base64
            return reader.TryGetDateTimeOffset(out var time) ? time : throw JsonErrors.WrongType();
        }

        protected override void WriteValue(Utf8JsonWriter writer, object value)
        {
            var time = (DateTimeOffset)value;
            if (time.Offset == TimeSpan.Zero && context.Has(JsonOptions.UtcAsZ))
                writer.WriteStringValue(time.UtcDateTime);
            else
                writer.WriteStringValue(time);
        }
    }

    private sealed class ElementContract() : JsonContract(typeof(JsonElement))
    {
        public override object Zero { get; } = default(JsonElement);

        protected override object ReadValue(ref Utf8JsonReader reader) => JsonElement.ParseValue(ref reader);

        protected override void WriteValue(Utf8JsonWriter writer, object value) => ((JsonElement)value).WriteTo(writer);
    }

    private sealed class NodeContract() : JsonContract(typeof(JsonObject))
    {
        protected override object? ReadValue(ref Utf8JsonReader reader)
        {
            Expect(ref reader, JsonTokenType.StartObject);
            return JsonObject.Create(JsonElement.ParseValue(ref reader));
        }

        protected override void WriteValue(Utf8JsonWriter writer, object value) => ((JsonObject)value).WriteTo(writer);
    }
}
