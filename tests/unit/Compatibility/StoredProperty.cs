using System.Text.Json;
using Orchestrator.Shared.Model.Json.Contracts;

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
    internal static List<StoredProperty> List(params (string Name, JsonContract Type)[] roots) =>
        [.. roots.SelectMany(root => Walk(root.Name, root.Type, [])).OrderBy(member => member.Path, StringComparer.Ordinal)];

    public override string ToString() => IsRequired ? $"{Path} {Type} required" : $"{Path} {Type}";

    /// <summary>The first member that it returns is the one at <paramref name="path"/>.</summary>
    /// <param name="ancestors">The object types on the way from the root, with their paths.</param>
    private static IEnumerable<StoredProperty> Walk(string path, JsonContract type, Dictionary<Type, string> ancestors)
    {
        if (ancestors.TryGetValue(type.Type, out var ancestor))
            return [new(path, $"like:{ancestor}")];
        Dictionary<Type, string> inner = new(ancestors) { [type.Type] = path };
        return type switch
        {
            NullableContract nullable => Walk(path, nullable.Inner, ancestors),
            ListContract list => [new(path, "array"), .. Walk($"{path}[]", list.Item, ancestors)],
            MapContract map => [new(path, "map"), .. Walk($"{path}{{}}", map.Item, ancestors)],
            PolymorphicContract kinds =>
            [
                new(path, "object"),
                .. kinds.DerivedTypes.SelectMany(kind => Walk($"{path}({kinds.Discriminator}={kind.Name})", kind.Contract, inner)),
            ],
            ObjectContract record => [new(path, "object"), .. record.Members.SelectMany(member => WalkMember(path, member, inner))],
            _ => WalkValue(path, type),
        };
    }

    private static IEnumerable<StoredProperty> WalkMember(string path, JsonMember property, Dictionary<Type, string> ancestors) =>
        Walk($"{path}.{property.Name}", property.Contract, ancestors)
            .Select((member, index) => index == 0 ? member with { IsRequired = property.Is(MemberFacts.Required) } : member);

    private static IEnumerable<StoredProperty> WalkValue(string path, JsonContract contract)
    {
        var type = contract.Type;
        var kind = JsonSamples.Kind(JsonSamples.Write(JsonSamples.Create(type), contract));
        yield return new(path, kind == "number" && type != typeof(double) ? "integer" : kind);
        foreach (var value in type.IsEnum ? Enum.GetValues(type) : Array.Empty<object>())
        {
            var written = JsonSamples.Write(value, contract);
            yield return new($"{path}={written}", written.ValueKind == JsonValueKind.Number ? $"value:{value}" : "value");
        }
    }
}
