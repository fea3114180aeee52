using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Reflection;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Records;

/// <summary>The degree to which a record is filled in.</summary>
public enum Fill
{
    /// <summary>Optional members are absent, and collections are empty.</summary>
    Nothing,

    /// <summary>Each part is present at random.</summary>
    Something,

    /// <summary>All members are present, with two items in each collection.</summary>
    Everything,
}

/// <summary>
/// Generates values of any record that the product writes somewhere, from a seed. Ids come from a small set, so that records refer to each
/// other.
/// </summary>
internal sealed class RecordGenerator(SeededRandom random, Fill fill)
{
    private const int MaxDepth = 12;
    private static readonly string[] Texts = ["a", "b", "c", "web", "net", "ü – “x”", "10.0.1.0/24", "10.0.1.7", ""];

    // Reflection would take most of the tests' time.
    private static readonly ConcurrentDictionary<Type, PropertyInfo[]> KnownMembers = new();
    private static readonly ConcurrentDictionary<Type, ConstructorInfo?> KnownConstructors = new();
    private static readonly ConcurrentDictionary<Type, Type?> KnownItems = new();
    private static readonly ConcurrentDictionary<Type, Type[]> KnownKinds = new();
    private static readonly ConcurrentDictionary<PropertyInfo, bool> KnownNullability = new();

    internal object Make(Type type) => Value(type, 0) ?? throw new InvalidOperationException($"no {type}");

    /// <summary>The members that JSON carries.</summary>
    internal static IEnumerable<PropertyInfo> Members(Type type) => KnownMembers.GetOrAdd(type, key => [.. FindMembers(key)]);

    private static IEnumerable<PropertyInfo> FindMembers(Type type) => type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
        .Where(p => p.GetIndexParameters().Length == 0
            && p.GetCustomAttribute<JsonIgnoreAttribute>() is not { Condition: JsonIgnoreCondition.Always }
            && p.Name != "EqualityContract"
                && (p.SetMethod is not null || Primary(type)?.GetParameters().Any(a => a.Name == p.Name) == true));

    internal static bool MayBeNull(PropertyInfo member) => KnownNullability.GetOrAdd(member, key =>
        Nullable.GetUnderlyingType(key.PropertyType) is not null
        || (!key.PropertyType.IsValueType && new NullabilityInfoContext().Create(key).ReadState == NullabilityState.Nullable));

    internal static Type? ItemOf(Type type) => type == typeof(string) ? null : KnownItems.GetOrAdd(type, FindItem);

    private static Type? FindItem(Type type) => type.IsArray
        ? type.GetElementType()
        : new[] { type }.Concat(type.GetInterfaces())
            .FirstOrDefault(i => i.IsGenericType && i.GetGenericTypeDefinition() == typeof(IEnumerable<>))?.GetGenericArguments()[0];

    private object? Value(Type type, int depth)
    {
        if (Nullable.GetUnderlyingType(type) is { } inner)
            return Value(inner, depth);
        return Plain(type) ?? Collection(type, depth) ?? Record(type, depth);
    }

    private object? Plain(Type type) => type switch
    {
        _ when type == typeof(string) => fill == Fill.Nothing ? "" : Texts[random.Below(Texts.Length)],
        _ when type == typeof(bool) => fill != Fill.Nothing && random.Below(2) == 0,
        _ when type.IsEnum => Enum.GetValues(type).GetValue(fill == Fill.Nothing ? 0 : random.Below(Enum.GetValues(type).Length)),
        _ when type == typeof(double) => Number() / 8d,
        _ when type == typeof(decimal) => Number() / 8m,
        _ when type.IsPrimitive => Convert.ChangeType(Number(), type, CultureInfo.InvariantCulture),
        _ when type == typeof(TimeSpan) => TimeSpan.FromMilliseconds(Number()),
        _ when type == typeof(DateTimeOffset) => DateTimeOffset.UnixEpoch.AddSeconds(Number()),
        _ when type == typeof(byte[]) => fill == Fill.Nothing ? [] : new byte[] { 1, 2, (byte)Number() },
        _ when type == typeof(JsonObject) =>
            fill == Fill.Nothing ? new JsonObject() : new JsonObject { ["a"] = Number(), ["b"] = new JsonArray("c") },
        _ when type == typeof(IPAddress) => new IPAddress([10, 0, 1, (byte)Number()]),
        _ when type == typeof(IPNetwork) => new IPNetwork(new IPAddress([10, 0, (byte)Number(), 0]), 24),
        _ when type == typeof(PhysicalAddress) => new PhysicalAddress([2, 0, 0, 0, 0, (byte)Number()]),
        _ => null,
    };

    private int Number() => fill == Fill.Nothing ? 0 : 1 + random.Below(99);

    private object? Collection(Type type, int depth)
    {
        if (type == typeof(string) || ItemOf(type) is not { } item)
            return null;
        var count = fill switch { Fill.Nothing => 0, Fill.Something => random.Below(3), _ => 2 };
        if (depth > MaxDepth)
            count = 0;
        if (item.IsGenericType && item.GetGenericTypeDefinition() == typeof(KeyValuePair<,>))
            return Map(type, item.GetGenericArguments(), count, depth);
        var items = (IList)Activator.CreateInstance(typeof(List<>).MakeGenericType(item))!;
        for (var i = 0; i < count; i++)
            items.Add(Value(item, depth + 1));
        if (type.IsInstanceOfType(items))
            return items;
        if (type.IsArray)
            return items.GetType().GetMethod(nameof(List<>.ToArray))!.Invoke(items, null);
        return Create(typeof(ImmutableArray), nameof(ImmutableArray.CreateRange), [item], items);
    }

    private object Map(Type type, Type[] parts, int count, int depth)
    {
        var map = (IDictionary)Activator.CreateInstance(typeof(Dictionary<,>).MakeGenericType(parts))!;
        for (var i = 0; i < count; i++)
            map[Value(parts[0], depth + 1)!] = Value(parts[1], depth + 1);
        return type.IsInstanceOfType(map) ? map
            : type.Name.StartsWith("Frozen", StringComparison.Ordinal) ? Create(
                typeof(FrozenDictionary), nameof(FrozenDictionary.ToFrozenDictionary), parts, map, null)
            : type.Name.StartsWith("ImmutableSorted", StringComparison.Ordinal) ? Create(
                typeof(ImmutableSortedDictionary), nameof(ImmutableSortedDictionary.CreateRange), parts, map)
            : Create(typeof(ImmutableDictionary), nameof(ImmutableDictionary.CreateRange), parts, map);
    }

    private static object Create(Type factory, string method, Type[] parts, params object?[] arguments) => factory.GetMethods()
        .Where(m => m.Name == method && m.GetGenericArguments().Length == parts.Length && m.GetParameters().Length == arguments.Length)
        .Select(m => m.MakeGenericMethod(parts)).First(m => m.GetParameters()[0].ParameterType.IsInstanceOfType(arguments[0]))
            .Invoke(null, arguments)!;

    private object? Record(Type type, int depth)
    {
        if (type.IsAbstract)
        {
            var kinds = KnownKinds.GetOrAdd(type, key => [.. key.GetCustomAttributes<JsonDerivedTypeAttribute>().Select(a => a.DerivedType)]);
            return Record(kinds[random.Below(kinds.Length)], depth);
        }

        var constructor = Primary(type);
        var made = constructor is null
            ? Activator.CreateInstance(type)!
            : constructor.Invoke([.. constructor.GetParameters().Select(p => Part(type.GetProperty(p.Name!), p.ParameterType, depth))]);
        foreach (var member in Members(type).Where(m => constructor?.GetParameters().Any(p => p.Name == m.Name) != true))
            member.SetValue(made, Part(member, member.PropertyType, depth));
        return made;
    }

    private object? Part(PropertyInfo? member, Type type, int depth)
    {
        var optional = member is null ? Nullable.GetUnderlyingType(type) is not null : MayBeNull(member);
        return optional && (fill == Fill.Nothing || depth > MaxDepth || (fill == Fill.Something && random.Below(2) == 0))
            ? null
            : Value(type, depth + 1);
    }

    /// <summary>The constructor that the serialiser calls; null: the one without parameters.</summary>
    internal static ConstructorInfo? Primary(Type type) => KnownConstructors.GetOrAdd(type, FindPrimary);

    private static ConstructorInfo? FindPrimary(Type type) =>
        type.GetConstructors(BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance)
        .Where(c => c.GetParameters() is { Length: > 0 } given && !(given.Length == 1 && given[0].ParameterType == type))
        .OrderByDescending(c => c.GetParameters().Length).FirstOrDefault();
}
