using System.Collections;
using System.Collections.Immutable;
using Orchestrator.Shared.Lean;

#pragma warning disable IDE0130 // extensions of an enclosing namespace take precedence over System.Linq's, also in queries
namespace Orchestrator;

/// <summary>The most used operators of LINQ as plain iterators, with the same results.</summary>
/// <remarks>
/// System.Linq fuses its operators, and the native compiler has to make every possible fusion for every pair of element types. Without
/// that, the binary is 6 MB smaller. The price: <c>Count</c>, <c>Last</c> and <c>Skip</c> pass over a list that was projected.
/// </remarks>
public static class LeanLinq
{
    public static IEnumerable<TResult> Select<T, TResult>(this IEnumerable<T> source, Func<T, TResult> selector)
    {
        var items = source.GetEnumerator();
        using var cursor = new Cursor(items);
        while (cursor.MoveNext())
            yield return selector(items.Current);
    }

    /// <summary>As an <see cref="IEnumerable{T}"/>, the struct would need all its interfaces compiled.</summary>
    public static IEnumerable<TResult> Select<T, TResult>(this ImmutableArray<T> source, Func<T, TResult> selector) =>
        Unwrap(source).Select(selector);

    public static IEnumerable<T> Where<T>(this IEnumerable<T> source, Func<T, bool> predicate)
    {
        var items = source.GetEnumerator();
        using var cursor = new Cursor(items);
        while (cursor.MoveNext())
        {
            if (items.Current is var item && predicate(item))
                yield return item;
        }
    }

    public static IEnumerable<T> Where<T>(this ImmutableArray<T> source, Func<T, bool> predicate) => Unwrap(source).Where(predicate);

    public static IEnumerable<TResult> SelectMany<T, TResult>(this IEnumerable<T> source, Func<T, IEnumerable<TResult>> selector)
    {
        var items = source.GetEnumerator();
        using var cursor = new Cursor(items);
        while (cursor.MoveNext())
        {
            var inner = selector(items.Current).GetEnumerator();
            using var innerCursor = new Cursor(inner);
            while (innerCursor.MoveNext())
                yield return inner.Current;
        }
    }

    public static IEnumerable<T> OfType<T>(this IEnumerable source)
    {
        var items = source.GetEnumerator();
        using var cursor = new Cursor(items);
        while (cursor.MoveNext())
        {
            if (items.Current is T found)
                yield return found;
        }
    }

    public static IEnumerable<T> Concat<T>(this IEnumerable<T> first, IEnumerable<T> second)
    {
        for (var part = 0; part < 2; part++)
        {
            var items = (part == 0 ? first : second).GetEnumerator();
            using var cursor = new Cursor(items);
            while (cursor.MoveNext())
                yield return items.Current;
        }
    }

    public static IEnumerable<T> Append<T>(this IEnumerable<T> source, T last)
    {
        foreach (var item in source)
            yield return item;
        yield return last;
    }

    public static IEnumerable<T> Prepend<T>(this IEnumerable<T> source, T first)
    {
        yield return first;
        foreach (var item in source)
            yield return item;
    }

    public static IEnumerable<T> Skip<T>(this IEnumerable<T> source, int count)
    {
        if (source is IList<T> list)
        {
            for (var index = Math.Max(count, 0); index < list.Count; index++)
                yield return list[index];
            yield break;
        }

        foreach (var item in source)
        {
            if (count > 0)
                count--;
            else
                yield return item;
        }
    }

    /// <summary>Reads no item beyond the last that it returns.</summary>
    public static IEnumerable<T> Take<T>(this IEnumerable<T> source, int count)
    {
        if (count <= 0)
            yield break;
        foreach (var item in source)
        {
            yield return item;
            if (--count == 0)
                yield break;
        }
    }

    public static IEnumerable<T> Distinct<T>(this IEnumerable<T> source, IEqualityComparer<T>? comparer = null)
    {
        var seen = new HashSet<T>(comparer);
        var items = source.GetEnumerator();
        using var cursor = new Cursor(items);
        while (cursor.MoveNext())
        {
            if (items.Current is var item && seen.Add(item))
                yield return item;
        }
    }

    public static IEnumerable<T> Union<T>(this IEnumerable<T> first, IEnumerable<T> second, IEqualityComparer<T>? comparer = null) =>
        first.Concat(second).Distinct(comparer);

    public static IEnumerable<T> Reverse<T>(this IEnumerable<T> source)
    {
        var items = source.ToArray();
        for (var index = items.Length - 1; index >= 0; index--)
            yield return items[index];
    }

    public static IEnumerable<T> DefaultIfEmpty<T>(this IEnumerable<T> source, T fallback)
    {
        var isEmpty = true;
        foreach (var item in source)
        {
            isEmpty = false;
            yield return item;
        }

        if (isEmpty)
            yield return fallback;
    }

#pragma warning disable IDE0028, IDE0305, IDE0306 // the compiler turns a collection expression into a call of System.Linq
    public static List<T> ToList<T>(this IEnumerable<T> source)
    {
        if (source is ICollection<T>)
            return new(source);
        var (list, items) = (new List<T>(), source.GetEnumerator());
        using var cursor = new Cursor(items);
        while (cursor.MoveNext())
            list.Add(items.Current);
        return list;
    }

    public static T[] ToArray<T>(this IEnumerable<T> source)
    {
        if (source is not ICollection<T> items)
            return source.ToList().ToArray();
        var array = items.Count == 0 ? [] : new T[items.Count];
        items.CopyTo(array, 0);
        return array;
    }
#pragma warning restore IDE0028, IDE0305, IDE0306

    public static T[] ToArray<T>(this ImmutableArray<T> source) => new ReadOnlySpan<T>(Unwrap(source)).ToArray();

    private static T[] Unwrap<T>(ImmutableArray<T> source) => System.Runtime.InteropServices.ImmutableCollectionsMarshal.AsArray(source)
        ?? throw new InvalidOperationException("the immutable array is not initialized");
}
