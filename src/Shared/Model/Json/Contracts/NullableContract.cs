using System.Text.Json;

namespace Orchestrator.Shared.Model.Json.Contracts;

/// <summary>A <see cref="Nullable{T}"/>, which as an object is null or its value.</summary>
public sealed class NullableContract(Type type, JsonContract inner) : JsonContract(type, canBeNull: true)
{
    public JsonContract Inner => inner;

    protected override object? ReadValue(ref Utf8JsonReader reader) => inner.Read(ref reader);

    protected override void WriteValue(Utf8JsonWriter writer, object value) => inner.Write(writer, value);
}
