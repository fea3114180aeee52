using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Problems;

/// <summary>
/// Evaluates a table whose problems also come with time and with other tables, at a bounded cost: each call takes the rows that have
/// changed, those that had a problem, and the next ones in rotation.
/// </summary>
internal sealed class TableSweep<TKey, TValue> where TKey : IComparable<TKey> where TValue : class
{
    private const int RowsPerCall = 200;

    private BTreeMap<TKey, TValue> seen = BTreeMap<TKey, TValue>.Empty;
    private List<TKey> suspects = [];
    private List<TKey> batch = [];

    /// <param name="affected">The keys of further rows to evaluate.</param>
    internal List<ClusterProblem> Evaluate(
        BTreeMap<TKey, TValue> table, IEnumerable<TKey> affected, Func<TValue, IEnumerable<ClusterProblem>> find)
    {
        var following = batch.Count == RowsPerCall ? table.From(batch[^1]).Select(entry => entry.Key) : table.Keys;
        batch = [.. following.Take(RowsPerCall)];
        var keys = suspects.Concat(affected).Concat(batch).Concat(table.ChangesSince(seen).Select(change => change.Key)).Distinct();
        (seen, suspects) = (table, []);
        var problems = new List<ClusterProblem>();
        foreach (var key in keys)
        {
            var before = problems.Count;
            problems.AddRange(table.TryGetValue(key, out var row) ? find(row) : []);
            if (problems.Count > before)
                suspects.Add(key);
        }

        return problems;
    }
}
