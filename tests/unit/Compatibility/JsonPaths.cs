using System.Buffers;
using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Json;
using Orchestrator.Tests.Doubles;
using Orchestrator.Tests.Unit.Records;

namespace Orchestrator.Tests.Unit.Compatibility;

/// <summary>The JSON paths of a contract, each with its JSON type. No line has the name of a C# type.</summary>
/// <remarks>
/// <c>[]</c> is an item of an array and <c>.*</c> a value of a map. <c>always</c> marks a member that is also written when it is empty.
/// An enumeration has a further line for each value. A constant null has no type, so that a later version can give it one.
/// </remarks>
internal static class JsonPaths
{
    internal static IEnumerable<string> List(JsonTypeInfo contract) => Walk(new("", ""), contract, converter: null, []);

    private static IEnumerable<string> Walk(Place place, JsonTypeInfo contract, JsonConverter? converter, ImmutableList<Type> parents)
    {
        if (Nullable.GetUnderlyingType(contract.Type) is { } inner && converter is null)
            return Walk(place, contract.Options.GetTypeInfo(inner), converter: null, parents);
        if (converter is not null || contract.Kind == JsonTypeInfoKind.None)
            return Scalar(place, contract, converter ?? contract.Converter);
        if (contract.Kind == JsonTypeInfoKind.Object)
            return (parents.Contains(contract.Type) ? [] : Members(place, contract, parents)).Append(place.Line("object"));
        var (kind, step) = contract.Kind == JsonTypeInfoKind.Dictionary ? ("object", ".*") : ("array", "[]");
        return Walk(new(place.Path + step, ""), contract.Options.GetTypeInfo(contract.ElementType!), converter: null, parents)
            .Append(place.Line(kind));
    }

    private static IEnumerable<string> Members(Place owner, JsonTypeInfo contract, ImmutableList<Type> parents)
    {
        var empty = Sample(contract.Type, Fill.Nothing);
        var written = JsonSerializer.SerializeToElement(empty, contract);
        return contract.Properties.Where(property => property.Get is not null && !property.IsExtensionData).SelectMany(property =>
        {
            var place = new Place($"{owner.Path}.{property.Name}", written.TryGetProperty(property.Name, out _) ? " always" : "");
            return property.CustomConverter is ResponseJson.ConstantConverter
                ? Constant(place, written.GetProperty(property.Name))
                : Walk(place, contract.Options.GetTypeInfo(property.PropertyType), property.CustomConverter, parents.Add(contract.Type));
        });
    }

    /// <summary>Only its converter knows the JSON type of such a value, so a sample is written.</summary>
    private static IEnumerable<string> Scalar(Place place, JsonTypeInfo contract, JsonConverter converter)
    {
        var type = Nullable.GetUnderlyingType(contract.Type) ?? contract.Type;
        yield return place.Line(Kind(Write(Sample(type, Fill.Everything), converter, contract.Options)));
        foreach (var value in type.IsEnum ? Enum.GetValues(type) : Array.Empty<object>())
            yield return $"{place.Path} = {Write(value, converter, contract.Options).GetRawText()}";
    }

    private static IEnumerable<string> Constant(Place place, JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Null => [place.Path],
        JsonValueKind.Object => value.EnumerateObject()
            .SelectMany(member => Constant(place with { Path = $"{place.Path}.{member.Name}" }, member.Value)).Append(place.Line("object")),
        _ => [place.Line(Kind(value))],
    };

    private static object Sample(Type type, Fill fill) => new RecordGenerator(new SeededRandom(1), fill).Make(type);

    private static JsonElement Write(object value, JsonConverter converter, JsonSerializerOptions options)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer))
            converter.GetType().GetMethod(nameof(JsonConverter<>.Write))!.Invoke(converter, [writer, value, options]);
        return JsonElement.Parse(buffer.WrittenSpan);
    }

    private static string Kind(JsonElement value) =>
        value.ValueKind is JsonValueKind.True or JsonValueKind.False ? "boolean" : value.ValueKind.ToString().ToLowerInvariant();

    private readonly record struct Place(string Path, string Suffix)
    {
        internal string Line(string kind) => $"{(Path.Length == 0 ? "." : Path)} {kind}{Suffix}";
    }
}
