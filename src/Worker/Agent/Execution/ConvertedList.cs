using System.Collections.Immutable;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>One list of a manager's table, with one result for each entry. Only new instances are converted.</summary>
internal sealed record ConvertedList<T, TResult>(ImmutableArray<T> Entries, ImmutableArray<TResult> Results) where T : class
{
    /// <summary>The results that are not null.</summary>
    internal ImmutableArray<TResult> Present => Results.RemoveAll(one => one is null);

    internal ConvertedList<T, TResult> After(IReadOnlyList<T> list, Func<T, TResult> convert)
    {
        var entries = list.ToImmutableArray();
        return new(entries, ListDiff<T>.Apply(new ListDiff<T>(Entries, entries).Splices, Results, convert));
    }
}
