using System.Text.Json;
using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>An output or cache in a parameter, as Docker's clients write it.</summary>
internal sealed record TypedParameter(
    [property: JsonPropertyName("Type")] string Type, [property: JsonPropertyName("Attrs")] Dictionary<string, string>? Attributes)
{
    /// <exception cref="ImageException">The text is not the expected JSON.</exception>
    internal static IReadOnlyList<TypedParameter> Read(string? json)
    {
        try
        {
            var all = string.IsNullOrEmpty(json)
                ? []
                : BuildKitJson.IReadOnlyListTypedParameter.Read(json) ?? [];
            return all.Any(p => p?.Type is null || p.Attributes?.ContainsValue(null!) == true)
                ? throw new JsonException("a type or an attribute is null")
                : all;
        }
        catch (JsonException e)
        {
            throw ImageException.Invalid($"not the expected JSON: {e.Message}");
        }
    }
}
