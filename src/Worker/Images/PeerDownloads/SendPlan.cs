using System.Collections.Immutable;

namespace Orchestrator.Worker.Images.PeerDownloads;

/// <summary>Decides which chunk of a layer a node sends, and which other nodes a manager names.</summary>
internal static class SendPlan
{
    /// <summary>
    /// The chunk to send: of those that are wanted and here, the one that was sent least often. So the first holder sends every chunk once
    /// before it sends any a second time. The others get different chunks, which they can exchange.
    /// </summary>
    /// <param name="wanted">In ascending order.</param>
    /// <param name="sent">How often each chunk was sent.</param>
    /// <returns>Null: none of them is here.</returns>
    internal static int? ChooseChunk(IEnumerable<int> wanted, IReadOnlyList<bool> here, IReadOnlyList<int> sent)
    {
        int? chosen = null;
        foreach (var chunk in wanted.Where(p => here[p]))
        {
            if (chosen is null || sent[chunk] < sent[chosen.Value])
                chosen = chunk;
        }

        return chosen;
    }

    /// <summary>
    /// The other nodes that a manager names to a node: those after it in the order of ids, and after the last one the first again. So every
    /// node is named equally often.
    /// </summary>
    internal static ImmutableArray<string> Others(IEnumerable<string> nodes, string caller, int max)
    {
        var others = nodes.Where(n => n != caller).Order(StringComparer.Ordinal).ToList();
        var after = others.FindIndex(n => string.CompareOrdinal(n, caller) > 0);
        return [.. others.Skip(Math.Max(0, after)).Concat(others.Take(Math.Max(0, after))).Take(max)];
    }
}
