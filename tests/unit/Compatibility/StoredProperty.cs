using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Orchestrator.Tests.Unit.Compatibility;

/// <summary>A stored member: one line of a release's list. It names no C# type, so types can be renamed and moved.</summary>
/// <param name="Path">
/// Its JSON path: <c>.Name</c> is a member, <c>[]</c> an array's items, <c>{}</c> a map's values, <c>(kind=turn)</c> a derived type, and
/// <c>=manager</c> a value of an enumeration.
/// </param>
/// <param name="Type">Its JSON type. A type that contains itself is <c>like:PATH</c>. An enumeration's number has its name here.</param>
/// <param name="IsRequired">Whether a reader refuses an object without it.</param>
internal sealed record StoredProperty(string Path, string Type, bool IsRequired = false)
{
    internal static StoredProperty Parse(string line) => line.Split(' ') switch
    {
        [var path, var type] => new(path, type),
        [var path, var type, "required"] => new(path, type, IsRequired: true),
        _ => throw new FormatException($"expected PATH TYPE [required], not '{line}'"),
    };

    /// <summary>Lists the members below the roots as the serialiser sees them, sorted by path.</summary>
    internal static List<StoredProperty> List(params (string Name, JsonTypeInfo Type)[] roots) =>
        [.. roots.SelectMany(root => Walk(root.Name, root.Type, [])).OrderBy(member => member.Path, StringComparer.Ordinal)];

    public override string ToString() => IsRequired ? $"{Path} {Type} required" : $"{Path} {Type}";

    /// <summary>The first member that it returns is the one at <paramref name="path"/>.</summary>
    /// <param name="ancestors">The object types on the way from the root, with their paths.</param>
    private static IEnumerable<StoredProperty> Walk(string path, JsonTypeInfo type, Dictionary<Type, string> ancestors)
    {
        if (ancestors.TryGetValue(type.Type, out var ancestor))
            return [new(path, $"like:{ancestor}")];
        return type.Kind switch
        {
            JsonTypeInfoKind.Enumerable => [new(path, "array"), .. Walk($"{path}[]", Resolve(type.ElementType!, type.Options), ancestors)],
            JsonTypeInfoKind.Dictionary => [new(path, "map"), .. Walk($"{path}{{}}", Resolve(type.ElementType!, type.Options), ancestors)],
            JsonTypeInfoKind.Object => [new(path, "object"), .. WalkObject(path, type, new(ancestors) { [type.Type] = path })],
            _ => WalkValue(path, type.Converter, type.Options),
        };
    }

    private static IEnumerable<StoredProperty> WalkObject(string path, JsonTypeInfo type, Dictionary<Type, string> ancestors)
    {
        if (type.PolymorphismOptions is { } kinds)
        {
            return kinds.DerivedTypes.SelectMany(kind => Walk(
                $"{path}({kinds.TypeDiscriminatorPropertyName}={kind.TypeDiscriminator})", Resolve(kind.DerivedType, type.Options),
                ancestors));
        }

        return type.Properties.Where(property => property.Get is not null).SelectMany(property =>
        {
            var members = property.CustomConverter is { } converter
                ? WalkValue($"{path}.{property.Name}", Create(converter, property.PropertyType, type.Options), type.Options)
                : Walk($"{path}.{property.Name}", Resolve(property.PropertyType, type.Options), ancestors);
            return members.Select((member, index) => index == 0 ? member with { IsRequired = property.IsRequired } : member);
        });
    }

    private static IEnumerable<StoredProperty> WalkValue(string path, JsonConverter converter, JsonSerializerOptions options)
    {
        var type = Unwrap(converter.Type!);
        var kind = JsonSamples.Kind(JsonSamples.Write(JsonSamples.Create(type), converter, options));
        var isFraction = type == typeof(double) || type == typeof(float) || type == typeof(decimal);
        yield return new(path, kind == "number" && !isFraction ? "integer" : kind);
        foreach (var value in type.IsEnum ? Enum.GetValues(type) : Array.Empty<object>())
        {
            var written = JsonSamples.Write(value, converter, options);
            yield return new($"{path}={written}", written.ValueKind == JsonValueKind.Number ? $"value:{value}" : "value");
        }
    }

    private static JsonConverter Create(JsonConverter converter, Type type, JsonSerializerOptions options) =>
        converter is JsonConverterFactory factory ? factory.CreateConverter(Unwrap(type), options)! : converter;

    private static JsonTypeInfo Resolve(Type type, JsonSerializerOptions options) => options.GetTypeInfo(Unwrap(type));

    private static Type Unwrap(Type type) => Nullable.GetUnderlyingType(type) ?? type;
}
