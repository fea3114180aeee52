using System.Collections;
using System.Text.Json;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Json.Contracts;

namespace Orchestrator.Shared.Templates;

/// <summary>
/// JSON of a known type. The API leaves out empty fields, but docker's templates work on Go structs, in which every field exists. So a
/// field that is missing or null in the JSON has its type's zero value, and a field that the type does not have is an error.
/// </summary>
public sealed record TypedJson(JsonElement Json, JsonContract Contract)
{
    public static TypedJson From<T>(JsonElement json) => new(json, ModelJson.Contract(typeof(T)));

    internal object? Member(string name, int column)
    {
        if (Contract is not ObjectContract type)
            return Json.ValueKind == JsonValueKind.Object && Json.TryGetProperty(name, out var value) ? Wrap(value, Contract.Item) : null;
        // Docker's templates use the names of Go's fields: APIVersion and ID where the JSON has ApiVersion and Id.
        var known = type.Members.FirstOrDefault(p => p.Name == name) ?? type.Find(name);
        if (Json.TryGetProperty(known?.Name ?? name, out var member) && (known is null || member.ValueKind != JsonValueKind.Null))
            return Wrap(member, known?.Contract);
        if (known is not null)
            return Zero(known.Type);
        var hint = Spelling.Nearest(name, type.Members.Select(p => p.Name)) is { } near
            ? $", did you mean '{near}'?"
            : $"; the fields are {string.Join(", ", type.Members.Select(p => p.Name))}";
        throw new TemplateException(column, $"there is no field '{name}'{hint}");
    }

    internal IEnumerable<(object? Key, object? Item)> Items() =>
        TemplateValues.Items(Json).Select(i => (i.Key, i.Item is JsonElement item ? Wrap(item, Contract.Item) : i.Item));

    /// <summary>Adds the type to an object, list or map whose type is known. Other values stay plain JSON.</summary>
    private static object Wrap(JsonElement json, JsonContract? contract) =>
        json.ValueKind is JsonValueKind.Object or JsonValueKind.Array && contract is ObjectContract or ListContract or MapContract
            ? new TypedJson(json, contract)
            : json;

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
