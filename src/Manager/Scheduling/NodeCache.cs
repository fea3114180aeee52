using System.Globalization;
using System.Numerics;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Scheduling;

/// <summary>
/// Remembers the results that no placement changes, such as a label's value or whether a constraint holds, so that all groups of a plan
/// compute each of them once for each node.
/// </summary>
internal sealed class NodeCache
{
    private readonly Dictionary<string, Column<string?>> attributes = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Kind, string Subject), Column<bool>> conditions = [];

    /// <summary>One text for a list of texts. Different lists give different results, whatever characters they contain.</summary>
    internal static string Join(IEnumerable<string> parts) =>
        string.Concat(parts.Select(part => string.Create(CultureInfo.InvariantCulture, $"{part.Length}:{part}")));

    /// <param name="key">A result of <see cref="NodeAttributes.Find"/>.</param>
    internal Column<string?> Attribute(string key) =>
        attributes.TryGetValue(key, out var column) ? column : attributes[key] = new(c => NodeAttributes.GetValue(c.Node, key));

    /// <param name="holds">Must be the same function whenever the kind and the subject are the same.</param>
    internal Column<bool> Condition(string kind, string subject, Func<Candidate, bool> holds) =>
        conditions.TryGetValue((kind, subject), out var column) ? column : conditions[(kind, subject)] = new(holds);

    /// <summary>One value for each candidate, computed when it is first read.</summary>
    internal sealed class Column<T>(Func<Candidate, T> compute)
    {
        /// <summary>Pages are made on demand: a plan may ask for one node of many, and no array gets into the large object heap.</summary>
        private const int PageSize = 256;

        private (bool IsKnown, T Value)[]?[] pages = [];

        internal T this[Candidate node]
        {
            get
            {
                var (page, at) = Math.DivRem((uint)node.Number, PageSize);
                if (page >= pages.Length)
                    Array.Resize(ref pages, (int)BitOperations.RoundUpToPowerOf2(page + 1));
                ref var entry = ref (pages[page] ??= new (bool, T)[PageSize])[at];
                if (!entry.IsKnown)
                    entry = (true, compute(node));
                return entry.Value;
            }
        }
    }
}
