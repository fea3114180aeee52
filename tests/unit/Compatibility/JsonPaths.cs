using System.Collections.Immutable;
using System.Text.Json;
using Orchestrator.Shared.Model.Json.Contracts;
using Orchestrator.Tests.Unit.Records;

namespace Orchestrator.Tests.Unit.Compatibility;

/// <summary>The JSON paths of a contract, each with its JSON type. No line has the name of a C# type.</summary>
/// <remarks>
/// <c>[]</c> is an item of an array and <c>.*</c> a value of a map. <c>always</c> marks a member that is also written when it is empty.
/// An enumeration has a further line for each value. A constant null has no type, so that a later version can give it one.
/// </remarks>
internal static class JsonPaths
{
    internal static IEnumerable<string> List(JsonContract contract) => Walk(new("", ""), contract, []);

    private static IEnumerable<string> Walk(Position at, JsonContract contract, ImmutableList<Type> parents) => contract switch
    {
        NullableContract nullable => Walk(at, nullable.Inner, parents),
        ObjectContract record => (parents.Contains(record.Type) ? [] : Members(at, record, parents)).Append(at.Line("object")),
        MapContract map => Walk(new(at.Path + ".*", ""), map.Item, parents).Append(at.Line("object")),
        ListContract list => Walk(new(at.Path + "[]", ""), list.Item, parents).Append(at.Line("array")),
        _ => Scalar(at, contract),
    };

    private static IEnumerable<string> Members(Position owner, ObjectContract contract, ImmutableList<Type> parents)
    {
        var written = JsonSamples.Write(JsonSamples.Create(contract.Type, Fill.Nothing), contract);
        return contract.Members.SelectMany(property =>
        {
            var at = new Position($"{owner.Path}.{property.Name}", written.TryGetProperty(property.Name, out _) ? " always" : "");
            return property.Contract is RawJsonContract
                ? Constant(at, written.GetProperty(property.Name))
                : Walk(at, property.Contract, parents.Add(contract.Type));
        });
    }

    private static IEnumerable<string> Scalar(Position at, JsonContract contract)
    {
        yield return at.Line(JsonSamples.Kind(JsonSamples.Write(JsonSamples.Create(contract.Type), contract)));
        foreach (var value in contract.Type.IsEnum ? Enum.GetValues(contract.Type) : Array.Empty<object>())
            yield return $"{at.Path} = {JsonSamples.Write(value, contract).GetRawText()}";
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
