using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Records;

/// <summary>
/// One rule for every record that is written to the journal, a snapshot, a file, the wire between nodes, the shim or the API: what is read
/// equals what was written, and a collection is never null after reading, whatever was written.
/// </summary>
public sealed class RecordTests
{
    private static readonly Assembly[] Product = [.. Architecture.OwnTypes.All.Select(type => type.Assembly).Distinct()];

    /// <summary>Every serialiser of the product.</summary>
    public static TheoryData<string> Contexts =>
        [.. Product.SelectMany(a => a.GetTypes()).Where(t => t.IsSubclassOf(typeof(JsonSerializerContext))).Select(t => t.FullName!)];

    [Theory]
    [MemberData(nameof(Contexts))]
    public void What_is_read_equals_what_was_written(string context)
    {
        var options = OptionsOf(context);
        var wrong = new List<string>();
        var tried = 0;
        foreach (var type in Written(context))
        {
            for (var seed = 0; seed < 60; seed++)
            {
                var value = new RecordGenerator(new SeededRandom((ulong)seed), (Fill)(seed % 3)).Make(type);
                var json = JsonSerializer.Serialize(value, options.GetTypeInfo(type));
                tried++;
                if (Try(() =>
                    RecordEquality.Difference(value, JsonSerializer.Deserialize(json, options.GetTypeInfo(type)))) is not { } difference)
                    continue;
                wrong.Add($"{type.Name}, seed {seed}: {difference}");
                break;
            }
        }

        Assert.True(wrong.Count == 0, string.Join("\n", wrong));
        TestContext.Current.SendDiagnosticMessage("{0}: {1} values", context, tried);
    }

    [Theory]
    [MemberData(nameof(Contexts))]
    public void A_collection_that_is_absent_or_null_in_the_text_is_empty_when_it_is_read(string context)
    {
        var options = OptionsOf(context);
        var wrong = new List<string>();
        foreach (var type in Reachable(Written(context)).Where(t => !t.IsAbstract))
        {
            var text =
                JsonSerializer.Serialize(new RecordGenerator(new SeededRandom(1), Fill.Everything).Make(type), options.GetTypeInfo(type));
            foreach (var member in RecordGenerator.Members(type).Where(m => IsCollection(m.PropertyType) && !RecordGenerator.MayBeNull(m)))
            {
                foreach (var absent in IsArray(member) ? [true] : new[] { true, false })
                {
                    if (IsArray(member) && IsAlwaysWritten(type, member))
                        continue;
                    var json = JsonNode.Parse(text)!.AsObject();
                    var name = json.Select(p => p.Key)
                        .First(k => Same(k, options.GetTypeInfo(type).Properties.First(p => Is(p, member)).Name));
                    json.Remove(name);
                    if (!absent)
                        json.Add(name, null);
                    var problem = Try(
                        () => RecordEquality.IsMissing(member.GetValue(json.Deserialize(options.GetTypeInfo(type)))) ? "null" : null);
                    if (problem is not null)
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

    private static bool Is(System.Text.Json.Serialization.Metadata.JsonPropertyInfo property, PropertyInfo member) =>
        Same(property.Name, member.GetCustomAttribute<JsonPropertyNameAttribute>()?.Name ?? member.Name);

    private static bool Same(string a, string b) => string.Equals(a, b, StringComparison.OrdinalIgnoreCase);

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

    private static Type Context(string name) => Product.Select(a => a.GetType(name)).First(t => t is not null)!;

    private static IEnumerable<Type> Written(string context) =>
        Context(context).GetCustomAttributesData().Where(a => a.AttributeType == typeof(JsonSerializableAttribute))
            .Select(a => (Type)a.ConstructorArguments[0].Value!);

    /// <summary>The model's contexts are used by the model's rules, all others by their own.</summary>
    private static JsonSerializerOptions OptionsOf(string context) => Context(context).Name switch
    {
        "ModelJsonContext" or "ShortJsonContext" => ModelJson.Options,
        "StateJsonContext" => StateJson.Command.Options,
        _ => ((JsonSerializerContext)Context(context).GetProperty("Default", BindingFlags.Public | BindingFlags.Static)!.GetValue(
            null)!).Options,
    };

    private static bool IsCollection(Type type) =>
        type != typeof(string) && type != typeof(byte[]) && type != typeof(JsonObject) && RecordGenerator.ItemOf(type) is not null;

    private static HashSet<Type> Reachable(IEnumerable<Type> roots)
    {
        var seen = new HashSet<Type>();
        var next = new Queue<Type>(roots);
        while (next.TryDequeue(out var type))
        {
            type = Nullable.GetUnderlyingType(type) ?? type;
            if (RecordGenerator.ItemOf(type) is { } item)
                next.Enqueue(item);
            else if (type.IsGenericType)
                Array.ForEach(type.GetGenericArguments(), next.Enqueue);
            else if (type.Assembly != typeof(object).Assembly && !type.IsEnum && Product.Contains(type.Assembly)
                && type.GetCustomAttribute<JsonConverterAttribute>() is null && seen.Add(type))
                foreach (var part in RecordGenerator.Members(type).Select(m => m.PropertyType)
                    .Concat(type.GetCustomAttributes<JsonDerivedTypeAttribute>().Select(a => a.DerivedType)))
                    next.Enqueue(part);
        }

        return seen;
    }
}
