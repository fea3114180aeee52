using System.Text.Json;
using System.Text.Json.Serialization;

namespace Orchestrator.Shared.Model.Json;

/// <summary>
/// Writes UTC times with <c>Z</c>, as Go does: scripts compare them with <c>0001-01-01T00:00:00Z</c>, the time of what has not happened
/// yet. Other times keep their offset. Reads any RFC 3339 time.
/// </summary>
public sealed class UtcTimeConverter : JsonConverter<DateTimeOffset>
{
    public override DateTimeOffset Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.GetDateTimeOffset();

    public override void Write(Utf8JsonWriter writer, DateTimeOffset value, JsonSerializerOptions options)
    {
        if (value.Offset == TimeSpan.Zero)
            writer.WriteStringValue(value.UtcDateTime);
        else
            writer.WriteStringValue(value);
    }
}
