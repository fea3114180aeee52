using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Tracing;

/// <summary>Chooses the pairs of nodes that a check tries. Nodes are given by their positions in a list.</summary>
internal static class NodePairPlan
{
    /// <summary>The number of nodes that are asked. Up to this size of a cluster, every node is in some pair.</summary>
    internal const int MaxNodes = 256;

    /// <summary>The number of partners that a node chooses in a cluster in which not all pairs are tried.</summary>
    internal const int SamplePartners = 4;

    /// <summary>Returns each pair once. No node is in more pairs than one probe can hold.</summary>
    /// <param name="chosen">The nodes whose pairs are wanted.</param>
    /// <param name="peersOf">Nodes to which a node has tunnels. In a large cluster these are not all, and they come first.</param>
    internal static List<(int A, int B)> Choose(int nodes, IReadOnlyList<int> chosen, Func<int, IEnumerable<int>> peersOf)
    {
        var wanted = nodes - 1 <= NetworkProbe.MaxItems || chosen.Count <= SamplePartners ? NetworkProbe.MaxItems : SamplePartners;
        var pairs = new HashSet<(int, int)>();
        var counts = new int[nodes];
        foreach (var node in chosen)
        {
            var added = 0;
            foreach (var other in peersOf(node).Concat(Enumerable.Range(1, nodes - 1).Select(step => (node + step) % nodes)))
            {
                if (added == wanted || counts[node] == NetworkProbe.MaxItems)
                    break;
                if (other == node || counts[other] == NetworkProbe.MaxItems || !pairs.Add((Math.Min(node, other), Math.Max(node, other))))
                    continue;
                counts[node]++;
                counts[other]++;
                added++;
            }
        }

        return [.. pairs.Order()];
    }

    /// <summary>The number of all pairs that have one of the chosen nodes.</summary>
    internal static long Count(int nodes, int chosen) => ((long)chosen * (nodes - chosen)) + ((long)chosen * (chosen - 1) / 2);
}
