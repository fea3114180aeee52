using System.Collections;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Shared.Model.Templates;

/// <summary>
/// JSON of a known type. The API leaves out empty fields, but docker's templates work on Go structs, in which every field exists. So a
/// field that is missing or null in the JSON has its type's zero value, and a field that the type does not have is an error.
/// </summary>
public sealed record TypedJson(JsonElement Json, JsonTypeInfo Type)
{
    public static TypedJson From<T>(JsonElement json) => new(json, ModelJson.TypeInfo<T>());

    /// <summary>Adds the type to an object, list or map whose type is known. Other values stay plain JSON.</summary>
    internal static object? Wrap(JsonElement json, Type type)
    {
        if (json.ValueKind is not (JsonValueKind.Object or JsonValueKind.Array) || !ModelJson.Options.TryGetTypeInfo(type, out var info))
            return json;
        return info.Kind is JsonTypeInfoKind.Object or JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary
            ? new TypedJson(json, info)
            : json;
    }

    internal object? Member(string name, int column)
    {
        if (Type.Kind != JsonTypeInfoKind.Object)
            return Json.ValueKind == JsonValueKind.Object && Json.TryGetProperty(name, out var value)
                ? Wrap(value, Type.ElementType ?? typeof(object))
                : null;
        // Docker's templates use the names of Go's fields: APIVersion and ID where the JSON has ApiVersion and Id.
        var known = Type.Properties.FirstOrDefault(p => p.Name == name) ?? Type.Properties.FirstOrDefault(
            p => string.Equals(p.Name, name, StringComparison.OrdinalIgnoreCase));
        if (Json.TryGetProperty(known?.Name ?? name, out var member) && (known is null || member.ValueKind != JsonValueKind.Null))
            return known is null ? member : Wrap(member, known.PropertyType);
        if (known is not null)
            return Zero(known.PropertyType);
        var hint = Spelling.Nearest(name, Type.Properties.Select(p => p.Name)) is { } near
            ? $", did you mean '{near}'?"
            : $"; the fields are {string.Join(", ", Type.Properties.Select(p => p.Name))}";
        throw new TemplateException(column, $"there is no field '{name}'{hint}");
    }

    internal IEnumerable<(object? Key, object? Item)> Items() =>
        TemplateValues.Items(Json)
            .Select(i => (i.Key, i.Item is JsonElement item && Type.ElementType is { } element ? Wrap(item, element) : i.Item));

    private static object? Zero(Type type)
    {
        if (type == typeof(string))
            return "";
        if (type == typeof(bool))
            return false;
        if (type.IsPrimitive)
            return 0L;
        if (typeof(IDictionary).IsAssignableFrom(type)
            || (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IReadOnlyDictionary<,>)))
            return EmptyMap;
        return typeof(IEnumerable).IsAssignableFrom(type) ? Array.Empty<object?>() : null;
    }

    private static readonly JsonElement EmptyMap = JsonDocument.Parse("{}").RootElement;
}
