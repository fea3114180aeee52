using Orchestrator.Server.Import.Sources;
using Orchestrator.Shared.Model;

namespace Orchestrator.Server.Import.Plans;

/// <summary>Finds the node that takes the place of each Docker host, and gives it the host's labels.</summary>
internal static class HostMatchPlan
{
    internal static string NameOf(Node node) => node.Description?.Hostname ?? node.Id.Value;

    internal static bool TakesTasks(Node node) => node is { Status.State: NodeState.Ready, Spec.Availability: NodeAvailability.Active };

    /// <summary>Whether Docker and orch run side by side. A hostname alone does not show that: a successor often gets it.</summary>
    internal static bool IsSameMachine(SourceHost host, Node node) => host.Address == node.Status.Addr
        || (host.Name == NameOf(node) && node.Description!.UsedRanges.Any(r => r.By.Contains(" on docker", StringComparison.Ordinal)));

    /// <param name="given">Nodes by host, each a name or an id.</param>
    internal static Dictionary<string, Node> Match(
        SourceSnapshot source, TargetSnapshot target, IReadOnlyDictionary<string, string> given, ImportFindings findings)
    {
        var nodes = target.Nodes.Where(node => node.Status.State != NodeState.Down).ToList();
        foreach (var (host, node) in given)
        {
            if (!source.Hosts.Any(h => h.Id == host || h.Name == host))
                findings.Problems.Add(
                    $"--map {host}={node}: Docker has only these hosts: {string.Join(", ", source.Hosts.Select(h => h.Name))}");
            if (!nodes.Exists(n => n.Id.Value == node || NameOf(n) == node))
                findings.Problems.Add($"--map {host}={node}: only these nodes are up: {string.Join(", ", nodes.Select(NameOf))}");
        }

        var matches = new Dictionary<string, Node>(StringComparer.Ordinal);
        foreach (var host in source.Hosts)
        {
            var match = (given.GetValueOrDefault(host.Id) ?? given.GetValueOrDefault(host.Name)) is { } name
                ? nodes.Find(n => n.Id.Value == name || NameOf(n) == name)
                : nodes.Find(n => IsSameMachine(host, n)) ?? nodes.Find(n => NameOf(n) == host.Name)
                    ?? (nodes.Count == 1 && source.Hosts.Count == 1 ? nodes[0] : null);
            if (match is not null)
                matches[host.Id] = match;
            Describe(host, match, findings);
        }

        var isShared = source.Hosts.Any(host => nodes.Exists(node => IsSameMachine(host, node)));
        if (source.DataPathPort == target.DataPathPort && source.Hosts.Count > 1 && isShared)
        {
            findings.Problems.Add(
                $"the Swarm and this cluster share hosts, and both have UDP port {source.DataPathPort} for their tunnels: "
                + $"make this cluster with \"orch swarm init --data-path-port {source.DataPathPort + 2}\"");
        }

        return matches;
    }

    /// <summary>A label that the node has stays as it is.</summary>
    internal static List<NodeLabel> Labels(SourceSnapshot source, IReadOnlyDictionary<string, Node> matches, ImportFindings findings)
    {
        var labels = new List<NodeLabel>();
        foreach (var host in source.Hosts.Where(host => matches.ContainsKey(host.Id)))
        {
            var node = matches[host.Id];
            foreach (var (key, value) in host.Labels.OrderBy(label => label.Key, StringComparer.Ordinal))
            {
                var present = node.Spec.Labels.GetValueOrDefault(key) ?? labels.Find(l => l.Node == node.Id.Value && l.Key == key)?.Value;
                if (present is null)
                    labels.Add(new(node.Id.Value, key, value));
                else if (present != value)
                    findings.Differences.Add(
                        $"node {NameOf(node)} keeps its label {key}={present}; in the Swarm, {host.Name} has {key}={value}");
            }
        }

        return labels;
    }

    internal static Node WithLabels(Node node, IEnumerable<NodeLabel> labels)
    {
        var all = node.Spec.Labels.ToDictionary(StringComparer.Ordinal);
        foreach (var label in labels.Where(label => label.Node == node.Id.Value))
            all.TryAdd(label.Key, label.Value);
        return node with { Spec = node.Spec with { Labels = all } };
    }

    private static void Describe(SourceHost host, Node? match, ImportFindings findings)
    {
        if (host.Problem is not null)
            findings.Differences.Add($"the volumes and images of host {host.Name} are unknown: {host.Problem}");
        if (match is null)
            findings.Differences.Add($"no node replaces host {host.Name} and gets its labels; to choose one: --map {host.Name}=NODE");
        else if (!IsSameMachine(host, match))
            findings.Differences.Add($"clients of host {host.Name} have to connect to node {NameOf(match)} ({match.Status.Addr}): "
                + "change DNS or the load balancer");
        if (match is not null && host.Availability != NodeAvailability.Active && TakesTasks(match))
            findings.Differences.Add($"node {NameOf(match)} accepts tasks, although host {host.Name} accepts none in the Swarm");
    }
}
