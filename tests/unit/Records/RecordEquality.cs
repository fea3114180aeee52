using System.Collections;
using System.Reflection;
using System.Text.Json.Nodes;

namespace Orchestrator.Tests.Unit.Records;

/// <summary>Compares records by content, member by member, also where they hold collections, which records compare by reference.</summary>
internal static class RecordEquality
{
    /// <summary>The path of the first difference and both values; null: the same content.</summary>
    internal static string? Difference(object? a, object? b, string path = "")
    {
        // Absent and empty are the same in the product's JSON, where a member may be either.
        if (a is null || b is null)
            return (a ?? b) is null or string { Length: 0 } || (a ?? b) is IEnumerable and not string && !((IEnumerable)(a ?? b)!)
                .Cast<object?>().Any() ? null : Describe(path, a, b);
        if (a is string or byte[] || a.GetType().IsPrimitive || a.GetType().IsEnum
            || a.GetType().Namespace?.StartsWith("System.Net", StringComparison.Ordinal) == true)
            return a is byte[] bytes ? bytes.AsSpan()
                .SequenceEqual((byte[])b) ? null : Describe(path, a, b) : a.Equals(b) ? null : Describe(path, a, b);
        if (a is JsonNode node)
            return JsonNode.DeepEquals(node, (JsonNode)b) ? null : Describe(path, a, b);
        if (a is IEnumerable items)
            return Items(items, (IEnumerable)b, path);
        if (a.GetType().Namespace == nameof(System))
            return a.Equals(b) ? null : Describe(path, a, b);
        if (a.GetType() != b.GetType())
            return Describe(path, a.GetType().Name, b.GetType().Name);
        return RecordGenerator.Members(a.GetType()).Select(m => Difference(Get(m, a), Get(m, b), $"{path}.{m.Name}"))
            .FirstOrDefault(d => d is not null);
    }

    internal static object? Get(PropertyInfo member, object owner) => member.GetValue(owner);

    /// <summary>Null, or an immutable array that was never made.</summary>
    internal static bool IsMissing(object? collection) =>
        collection is null || (collection.GetType().GetProperty("IsDefault") is { } made && (bool)made.GetValue(collection)!);

    private static string? Items(IEnumerable a, IEnumerable b, string path)
    {
        if (IsMissing(a) || IsMissing(b))
            return IsMissing(a) == IsMissing(b)
                ? null
                : Describe(path, IsMissing(a) ? "missing" : "made", IsMissing(b) ? "missing" : "made");
        var (left, right) = (Sorted(a), Sorted(b));
        return left.Count != right.Count
            ? Describe(path, $"{left.Count} items", $"{right.Count} items")
            : left.Zip(right).Select((pair, i) => Difference(pair.First, pair.Second, $"{path}[{i}]")).FirstOrDefault(d => d is not null);
    }

    /// <summary>Maps have no order.</summary>
    private static List<object?> Sorted(IEnumerable items)
    {
        var list = items.Cast<object?>().ToList();
        return list is [{ } first, ..] && first.GetType() is { IsGenericType: true } type
            && type.GetGenericTypeDefinition() == typeof(KeyValuePair<,>)
            ? [.. list.OrderBy(i => type.GetProperty("Key")!.GetValue(i)!.ToString(), StringComparer.Ordinal)
                .SelectMany(i => new[] { type.GetProperty("Key")!.GetValue(i), type.GetProperty("Value")!.GetValue(i) })]
            : list;
    }

    private static string Describe(string path, object? a, object? b) => $"{path}: {a ?? "null"} became {b ?? "null"}";
}
