using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch.Endpoints;

/// <summary>
/// The union of sorted lists that many nodes share. It is never built: a node with thousands of peers keeps only references, and two
/// unions are compared by the lists that differ.
/// </summary>
internal sealed class ListUnion<T>(IComparer<T> order) where T : class
{
    private readonly Dictionary<object, IReadOnlyList<T>> lists = [];

    /// <param name="source">Pairs the list with its counterpart in another union.</param>
    internal void Add(object source, IReadOnlyList<T> list) => lists[source] = list;

    internal bool Any(Func<T, bool> matches) => lists.Values.Any(list => list.Any(matches));

    /// <summary>The longest list often has all items, and is then not copied.</summary>
    internal IReadOnlyList<T> ToList()
    {
        var maxList = lists.Values.MaxBy(list => list.Count) ?? [];
        var rest = new SortedSet<T>(lists.Values.SelectMany(list => SortedLists.Except(list, maxList, order)), order);
        return SortedLists.Union(maxList, [.. rest], order);
    }

    internal IReadOnlyList<T> Except(ListUnion<T> other)
    {
        IReadOnlyList<T> rest = [];
        foreach (var (source, list) in lists)
            rest = SortedLists.Union(rest, SortedLists.Except(list, other.lists.GetValueOrDefault(source, []), order), order);
        // The longest list often has all items, and leaves nothing to look for in the others.
        foreach (var list in other.lists.Values.OrderByDescending(list => list.Count).TakeWhile(_ => rest.Count > 0))
            rest = SortedLists.Except(rest, list, order);
        return rest;
    }
}
