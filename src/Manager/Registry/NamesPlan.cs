using Orchestrator.Manager.State;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Registry;

/// <summary>Selects one page of repositories, or of one repository's tags.</summary>
internal static class NamesPlan
{
    /// <summary>The maximum page size. A client that asks for more gets this many and a link to the next ones.</summary>
    private const int Longest = 10_000;

    internal static NameReply Of(ClusterState state, NameQuery query)
    {
        var all = query.Repository is null ? state.Repositories.Keys : state.Repositories.GetValueOrDefault(query.Repository)?.Tags.Keys;
        if (all is null)
            return new();
        var most = query.Most is > 0 and < Longest ? query.Most : Longest;
        var names = all.Where(n => string.CompareOrdinal(n, query.After) > 0 && n.Contains(query.Words, StringComparison.OrdinalIgnoreCase))
            .Take(most + 1).ToList();
        return new() { Found = true, More = names.Count > most, Names = [.. names.Take(most)] };
    }
}
