using System.Buffers;
using System.Collections;
using System.Collections.Immutable;
using System.Runtime.InteropServices;
using System.Text.Json;

namespace Orchestrator.Shared.Model.Json.Contracts;

/// <summary>A collection as a JSON array.</summary>
/// <param name="create">Makes the collection from its items: one of the static methods here.</param>
public sealed unsafe class ListContract(Type type, JsonContract item, delegate*<ReadOnlySpan<object?>, object> create) : JsonContract(type)
{
    private const int InitialItems = 16;

    public override JsonContract Item => item;

    public static object ToList<T>(ReadOnlySpan<object?> items)
    {
        var list = new List<T>(items.Length);
        foreach (var each in items)
            list.Add((T)each!);
        return list;
    }

    public static object ToArray<T>(ReadOnlySpan<object?> items)
    {
        var array = new T[items.Length];
        for (var index = 0; index < array.Length; index++)
            array[index] = (T)items[index]!;
        return array;
    }

    public static object ToImmutableArray<T>(ReadOnlySpan<object?> items) =>
        items.IsEmpty ? ImmutableArray<T>.Empty : ImmutableCollectionsMarshal.AsImmutableArray((T[])ToArray<T>(items));

    public static object ToImmutableList<T>(ReadOnlySpan<object?> items) => ImmutableList.Create((T[])ToArray<T>(items));

    public static object ToImmutableHashSet<T>(ReadOnlySpan<object?> items) => ImmutableHashSet.Create((T[])ToArray<T>(items));

    public static object ToImmutableSortedSet<T>(ReadOnlySpan<object?> items) => ImmutableSortedSet.Create((T[])ToArray<T>(items));

    public static object ToHashSet<T>(ReadOnlySpan<object?> items) => new HashSet<T>((T[])ToArray<T>(items));

    protected override object ReadValue(ref Utf8JsonReader reader)
    {
        Expect(ref reader, JsonTokenType.StartArray);
        var pool = ArrayPool<object?>.Shared;
        var (items, count) = (pool.Rent(InitialItems), 0);
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            if (count == items.Length)
            {
                var larger = pool.Rent(count * 2);
                items.CopyTo(larger, 0);
                pool.Return(items, clearArray: true);
                items = larger;
            }

            items[count++] = item.Read(ref reader);
        }

        var collection = create(items.AsSpan(0, count));
        pool.Return(items, clearArray: true);
        return collection;
    }

    protected override void WriteValue(Utf8JsonWriter writer, object value)
    {
        writer.WriteStartArray();
        foreach (var each in (IEnumerable)value)
            item.Write(writer, each);
        writer.WriteEndArray();
    }
}
