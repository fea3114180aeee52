using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Tracing;

/// <summary>
/// Collects the results of one check: it asks the nodes for their peers, chooses pairs, and has both ends of each probe it.
/// </summary>
internal sealed class NetworkChecker(ProbeClient probes, ProbedCluster cluster)
{
    private readonly List<Node> nodes =
        [.. cluster.State.Nodes.Values.OrderBy(node => TraceDirectory.NodeOf(node).Name, StringComparer.Ordinal)];
    private readonly Dictionary<int, string> problems = [];

    /// <param name="references">The nodes whose pairs are wanted; empty: all.</param>
    /// <exception cref="ApiException">A reference names no node.</exception>
    internal async Task<NetworkCheckReport> RunAsync(IReadOnlyList<string> references, CancellationToken stop)
    {
        var wanted = Find(references);
        // Evenly spaced, because nodes with similar names are often at the same provider.
        var count = Math.Min(wanted.Count, NodePairPlan.MaxNodes);
        List<int> chosen = [.. Enumerable.Range(0, count).Select(at => wanted[(int)((long)at * wanted.Count / count)])];
        var described = await AskAsync(chosen, _ => new(), stop);
        var byNumber = nodes.Index().ToLookup(node => NumberOf(node.Item), node => node.Index, StringComparer.Ordinal);
        var pairs = NodePairPlan.Choose(
            nodes.Count, chosen, node => described.GetValueOrDefault(node)?.SomePeers.SelectMany(peer => byNumber[peer]) ?? []);
        var partners = pairs.Concat(pairs.Select(pair => (A: pair.B, B: pair.A))).GroupBy(pair => pair.A, pair => pair.B)
            .ToDictionary(node => node.Key, node => node.ToList());
        var results = await AskAsync(
            [.. partners.Keys.Where(node => !problems.ContainsKey(node))],
            node => new() { Peers = [.. partners[node].Select(Peer)] }, stop);
        return NetworkCheckPlan.Judge(
            [.. pairs.Select(pair => new CheckedPair(NameOf(pair.A), NameOf(pair.B), Result(pair.A, pair.B), Result(pair.B, pair.A)))],
            [.. problems.Keys.Order().Select(node => new MissingNode(nodes[node].Id, NameOf(node), problems[node]))],
            nodes.Count, NodePairPlan.Count(nodes.Count, wanted.Count) - pairs.Count);

        PeerResult? Result(int from, int to) => results.GetValueOrDefault(from)?.Peers[partners[from].IndexOf(to)];
    }

    private static string? NumberOf(Node node) => node.Number ?? node.DataPathAddr ?? node.Status.Addr;

    private ProbePeer Peer(int node) => new(NumberOf(nodes[node]), TraceDirectory.DialAddressOf(nodes[node])?.ToString());

    private string NameOf(int node) => TraceDirectory.NodeOf(nodes[node]).Name;

    private List<int> Find(IReadOnlyList<string> references)
    {
        var directory = new TraceDirectory(cluster.State);
        var found = references.Select(reference =>
            (Reference: reference, Id: reference == "self" ? cluster.Self : directory.FindNode(reference)?.Id)).ToList();
        List<Problem> unknown =
            [.. found.Where(one => one.Id is null).Select(one => new Problem("node", $"node {one.Reference} not found"))];
        return unknown.Count > 0
            ? throw new ApiException(404, string.Join("; ", unknown.Select(problem => problem.Message)), unknown)
            : [.. nodes.Index().Where(node => found.Count == 0 || found.Exists(one => one.Id == node.Item.Id)).Select(node => node.Index)];
    }

    private async Task<Dictionary<int, NetworkProbeResult>> AskAsync(
        List<int> asked, Func<int, NetworkProbe> probeOf, CancellationToken stop)
    {
        var responses = await probes.AskAsync(asked.Select(node => new ProbeCall(TraceDirectory.NodeOf(nodes[node]), probeOf(node))), stop);
        Dictionary<int, NetworkProbeResult> results = [];
        for (var at = 0; at < asked.Count; at++)
        {
            if (responses[at].Result is { } result)
                results[asked[at]] = result;
            else
                problems[asked[at]] = responses[at].Problem!;
        }

        return results;
    }
}
