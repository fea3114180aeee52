using Orchestrator.Manager.State;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Registry;

/// <summary>Selects one page of repositories, or of one repository's tags.</summary>
internal static class NamesPlan
{
    /// <summary>The maximum page size. A client that asks for more gets this many and a link to the next ones.</summary>
    private const int MaxPageSize = 10_000;

    internal static NameReply Page(ClusterState state, NameQuery query)
    {
        var all = query.Repository is null ? state.Repositories.Keys : state.Repositories.GetValueOrDefault(query.Repository)?.Tags.Keys;
        if (all is null)
            return new();
        var max = query.Limit is > 0 and < MaxPageSize ? query.Limit : MaxPageSize;
        var names = all.Where(n => string.CompareOrdinal(n, query.After) > 0 && n.Contains(query.Words, StringComparison.OrdinalIgnoreCase))
            .Take(max + 1).ToList();
        return new() { Found = true, More = names.Count > max, Names = [.. names.Take(max)] };
    }
}
