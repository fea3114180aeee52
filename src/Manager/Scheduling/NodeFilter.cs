using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Scheduling;

/// <summary>All filters, prepared for one task and for those with the same needs. Filters that cannot refuse a node are left out.</summary>
internal sealed class NodeFilter
{
    private readonly (int Filter, NodeTest Passes)[] tests;

    /// <param name="includes">Null: all filters.</param>
    internal NodeFilter(ServiceTask task, CandidateSet candidates, Predicate<Filter>? includes = null)
    {
        Task = task;
        tests = [.. Filter.All.SelectMany((filter, at) => Prepare(filter).Select(test => (at, test)))];

        IEnumerable<NodeTest> Prepare(Filter filter) => includes?.Invoke(filter) == false ? [] : filter.Prepare(task, candidates);
    }

    internal ServiceTask Task { get; }

    /// <summary>The position in <see cref="Filter.All"/> of the first filter that refuses the node; null if it passes all.</summary>
    internal int? FindRefusal(Candidate node, int tasksOfService)
    {
        foreach (var (filter, passes) in tests)
        {
            if (!passes(node, tasksOfService))
                return filter;
        }

        return null;
    }
}
