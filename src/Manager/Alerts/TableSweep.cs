using Orchestrator.Manager.State.Tables;

namespace Orchestrator.Manager.Alerts;

/// <summary>
/// Evaluates a table whose problems also come with time alone, at a bounded cost: each call takes the next rows in rotation, and those
/// that have or had a problem.
/// </summary>
internal sealed class TableSweep<TKey, TValue> where TKey : IComparable<TKey> where TValue : class
{
    private const int RowsPerCall = 200;

    private List<TKey> suspects = [];
    private List<TKey> batch = [];

    /// <param name="firing">The keys of the rows that have an alert.</param>
    internal List<Symptom> Evaluate(BTreeMap<TKey, TValue> table, IEnumerable<TKey> firing, Func<TValue, IEnumerable<Symptom>> find)
    {
        var following = batch.Count == RowsPerCall ? table.From(batch[^1]).Select(entry => entry.Key) : table.Keys;
        batch = [.. following.Take(RowsPerCall)];
        var rows = suspects.Concat(firing).Concat(batch).Distinct()
            .Select(key => (Key: key, Symptoms: table.TryGetValue(key, out var row) ? find(row).ToList() : []))
            .Where(row => row.Symptoms.Count > 0).ToList();
        suspects = rows.ConvertAll(row => row.Key);
        return [.. rows.SelectMany(row => row.Symptoms)];
    }
}
