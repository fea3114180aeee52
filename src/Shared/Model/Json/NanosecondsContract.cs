using System.Text.Json;
using Orchestrator.Shared.Model.Json.Contracts;

namespace Orchestrator.Shared.Model.Json;

/// <summary>A duration as the Engine API writes it: an integer count of nanoseconds (kept at .NET's 100 ns).</summary>
public sealed class NanosecondsContract() : JsonContract(typeof(TimeSpan))
{
    public override object? Zero { get; } = TimeSpan.Zero;

    protected override object? ReadValue(ref Utf8JsonReader reader) => reader.TokenType switch
    {
        JsonTokenType.Null => Zero,
        JsonTokenType.Number when reader.TryGetInt64(out var count) => TimeSpan.FromTicks(count / TimeSpan.NanosecondsPerTick),
        _ => throw JsonErrors.WrongType(),
    };

    protected override void WriteValue(Utf8JsonWriter writer, object value) =>
        writer.WriteNumberValue(((TimeSpan)value).Ticks * TimeSpan.NanosecondsPerTick);
}
