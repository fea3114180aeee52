using System.Text.Json;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Json.Contracts;
using Orchestrator.Tests.Doubles;
using Orchestrator.Tests.Unit.Records;

namespace Orchestrator.Tests.Unit.Compatibility;

/// <summary>Sample values and their JSON. Only a sample shows the JSON type of a single value.</summary>
internal static class JsonSamples
{
    internal static object Create(Type type, Fill fill = Fill.Everything) => new RecordGenerator(new SeededRandom(1), fill).Make(type);

    internal static JsonElement Write(object value, JsonContract contract) => JsonElement.Parse(ModelJson.Context.Write(contract, value));

    internal static string Kind(JsonElement value) =>
        value.ValueKind is JsonValueKind.True or JsonValueKind.False ? "boolean" : value.ValueKind.ToString().ToLowerInvariant();
}
