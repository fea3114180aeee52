using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Orchestrator.Shared.Http.Json;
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

    private static IEnumerable<string> Walk(Position at, JsonTypeInfo contract, JsonConverter? converter, ImmutableList<Type> parents)
    {
        if (Nullable.GetUnderlyingType(contract.Type) is { } inner && converter is null)
            return Walk(at, contract.Options.GetTypeInfo(inner), converter: null, parents);
        if (converter is not null || contract.Kind == JsonTypeInfoKind.None)
            return Scalar(at, contract, converter ?? contract.Converter);
        if (contract.Kind == JsonTypeInfoKind.Object)
            return (parents.Contains(contract.Type) ? [] : Members(at, contract, parents)).Append(at.Line("object"));
        var (kind, step) = contract.Kind == JsonTypeInfoKind.Dictionary ? ("object", ".*") : ("array", "[]");
        return Walk(new(at.Path + step, ""), contract.Options.GetTypeInfo(contract.ElementType!), converter: null, parents)
            .Append(at.Line(kind));
    }

    private static IEnumerable<string> Members(Position owner, JsonTypeInfo contract, ImmutableList<Type> parents)
    {
        var empty = JsonSamples.Create(contract.Type, Fill.Nothing);
        var written = JsonSerializer.SerializeToElement(empty, contract);
        return contract.Properties.Where(property => property.Get is not null && !property.IsExtensionData).SelectMany(property =>
        {
            var at = new Position($"{owner.Path}.{property.Name}", written.TryGetProperty(property.Name, out _) ? " always" : "");
            return property.CustomConverter is ResponseJson.ConstantConverter
                ? Constant(at, written.GetProperty(property.Name))
                : Walk(at, contract.Options.GetTypeInfo(property.PropertyType), property.CustomConverter, parents.Add(contract.Type));
        });
    }

    private static IEnumerable<string> Scalar(Position at, JsonTypeInfo contract, JsonConverter converter)
    {
        var type = Nullable.GetUnderlyingType(contract.Type) ?? contract.Type;
        yield return at.Line(JsonSamples.Kind(JsonSamples.Write(JsonSamples.Create(type), converter, contract.Options)));
        foreach (var value in type.IsEnum ? Enum.GetValues(type) : Array.Empty<object>())
            yield return $"{at.Path} = {JsonSamples.Write(value, converter, contract.Options).GetRawText()}";
    }

    private static IEnumerable<string> Constant(Position at, JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Null => [at.Path],
        JsonValueKind.Object => value.EnumerateObject()
            .SelectMany(member => Constant(at with { Path = $"{at.Path}.{member.Name}" }, member.Value)).Append(at.Line("object")),
        _ => [at.Line(JsonSamples.Kind(value))],
    };

    private readonly record struct Position(string Path, string Suffix)
    {
        internal string Line(string kind) => $"{(Path.Length == 0 ? "." : Path)} {kind}{Suffix}";
    }
}
