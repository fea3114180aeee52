using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Json.Contracts;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Records;

/// <summary>
/// One rule for every record that is written to the journal, a snapshot, a file, the wire between nodes, the shim or the API: what is read
/// equals what was written, and a collection is never null after reading, whatever was written.
/// </summary>
public sealed class RecordTests
{
    /// <summary>Every class of the product that lists JSON types.</summary>
    public static TheoryData<string> Owners =>
        [.. Architecture.OwnTypes.All.Where(type => type.IsDefined(typeof(JsonTypesAttribute))).Select(type => type.FullName!)];

    [Theory]
    [MemberData(nameof(Owners))]
    public void What_is_read_equals_what_was_written(string owner)
    {
        var wrong = new List<string>();
        foreach (var contract in Written(owner))
        {
            for (var seed = 0; seed < 60; seed++)
            {
                var value = new RecordGenerator(new SeededRandom((ulong)seed), (Fill)(seed % 3)).Make(contract.Type);
                var json = ModelJson.Context.Write(contract, value);
                if (Try(() => RecordEquality.Difference(value, contract.Parse(json))) is not { } difference)
                    continue;
                wrong.Add($"{contract.Type.Name}, seed {seed}: {difference}");
                break;
            }
        }

        Assert.True(wrong.Count == 0, string.Join("\n", wrong));
    }

    [Theory]
    [MemberData(nameof(Owners))]
    public void A_collection_that_is_absent_or_null_in_the_text_is_empty_when_it_is_read(string owner)
    {
        var wrong = new List<string>();
        foreach (var contract in Reachable(Written(owner)))
        {
            var type = contract.Type;
            var text = ModelJson.Context.Write(contract, new RecordGenerator(new SeededRandom(1), Fill.Everything).Make(type));
            foreach (var member in RecordGenerator.Members(type).Where(m => IsCollection(m.PropertyType) && !RecordGenerator.MayBeNull(m)))
            {
                foreach (var absent in IsArray(member) ? [true] : new[] { true, false })
                {
                    if (IsArray(member) && IsAlwaysWritten(type, member))
                        continue;
                    var json = JsonNode.Parse(text)!.AsObject();
                    var name = contract.Find(member.GetCustomAttribute<JsonPropertyNameAttribute>()?.Name ?? member.Name)!.Name;
                    Assert.True(json.Remove(name));
                    if (!absent)
                        json.Add(name, null);
                    var changed = Encoding.UTF8.GetBytes(json.ToJsonString());
                    if (Try(() => RecordEquality.IsMissing(member.GetValue(contract.Parse(changed))) ? "null" : null) is { } problem)
                        wrong.Add($"{type.Name}.{member.Name} {(absent ? "absent" : "null")}: {problem}");
                }
            }
        }

        Assert.True(wrong.Count == 0, string.Join("\n", wrong));
    }

    /// <summary>An immutable array can't be null: the text <c>null</c> is refused in its place, and nothing writes that.</summary>
    private static bool IsArray(PropertyInfo member) => member.PropertyType.Name.StartsWith("ImmutableArray", StringComparison.Ordinal);

    private static bool IsAlwaysWritten(Type type, PropertyInfo member) =>
        member.GetCustomAttribute<System.Runtime.CompilerServices.RequiredMemberAttribute>() is not null
        || RecordGenerator.Primary(type)?.GetParameters().Any(p => p.Name == member.Name) == true;

    private static string? Try(Func<string?> check)
    {
        try
        {
            return check();
        }
        catch (Exception failure) when (failure is JsonException or ArgumentException or InvalidOperationException
            or NullReferenceException or TargetInvocationException)
        {
            return failure.Message;
        }
    }

    /// <summary>The contracts of the types that a class lists: from its properties, or else from its lookup.</summary>
    private static IEnumerable<JsonContract> Written(string name)
    {
        var owner = Architecture.OwnTypes.All.Single(type => type.FullName == name);
        var lookup = owner.GetMethod("FindContract", BindingFlags.NonPublic | BindingFlags.Static);
        return owner.GetCustomAttribute<JsonTypesAttribute>()!.Types.Select(type =>
        {
            var typed = typeof(JsonType<>).MakeGenericType(type);
            return (JsonContract)(lookup?.Invoke(null, [ModelJson.Context, type]) ?? typed.GetProperty(nameof(JsonType<>.Contract))!
                .GetValue(owner.GetProperties().Single(property => property.PropertyType == typed).GetValue(null)))!;
        });
    }

    private static bool IsCollection(Type type) =>
        type != typeof(string) && type != typeof(byte[]) && type != typeof(JsonObject) && RecordGenerator.ItemOf(type) is not null;

    private static IEnumerable<ObjectContract> Reachable(IEnumerable<JsonContract> roots)
    {
        var seen = new HashSet<JsonContract>();
        var next = new Queue<JsonContract>(roots);
        while (next.TryDequeue(out var contract))
        {
            var parts = !seen.Add(contract) ? [] : contract switch
            {
                ObjectContract record => record.Members.Select(member => member.Contract),
                PolymorphicContract kinds => kinds.DerivedTypes.Select(kind => kind.Contract),
                NullableContract nullable => [nullable.Inner],
                _ => contract.Item is { } item ? [item] : [],
            };
            foreach (var part in parts)
                next.Enqueue(part);
        }

        return seen.OfType<ObjectContract>();
    }
}
