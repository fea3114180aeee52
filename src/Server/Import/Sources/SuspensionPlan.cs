using System.Text.Json.Nodes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Server.Import.Sources;

/// <summary>The specs that stop a service and start it again. They are edited as JSON, so that members that orch lacks stay.</summary>
internal static class SuspensionPlan
{
    /// <summary>Marks a service whose spec an import has changed.</summary>
    internal const string Label = "orch.import.stopped";

    private const string NoNode = "node.id==stopped-by-orch-import";

    internal static bool IsMarked(ServiceSpec spec) => spec.Labels.ContainsKey(Label);

    /// <summary>No tasks, and no ports of the routing mesh: every node holds those also for a service without tasks.</summary>
    internal static string Stop(string json)
    {
        var spec = Marked(json);
        if (spec["Mode"]?["Replicated"] is JsonObject replicated)
            replicated["Replicas"] = 0;
        else
            Constrain(spec, [NoNode]);
        if (spec["EndpointSpec"]?["Ports"] is JsonArray ports)
            ports.RemoveAll(port => (string?)port?["PublishMode"] != "host");
        return spec.ToJsonString();
    }

    /// <summary>
    /// One replica for each of these hosts, and no other node allowed. Swarm does not remember the node of a slot's volume. Called with one
    /// more host each time, it gives the new slot to the new host, which has the fewest tasks.
    /// </summary>
    internal static string Place(string json, IReadOnlyList<string> hosts, IEnumerable<string> allNodes)
    {
        var spec = Marked(Restrict(json, hosts, allNodes));
        Child(Child(spec, "Mode"), "Replicated")["Replicas"] = hosts.Count;
        return spec.ToJsonString();
    }

    /// <summary>Allows no other nodes than these hosts.</summary>
    internal static string Restrict(string json, IReadOnlyList<string> hosts, IEnumerable<string> allNodes)
    {
        var spec = JsonNode.Parse(json)!;
        Constrain(spec, allNodes.Except(hosts, StringComparer.Ordinal).Select(node => $"node.id!={node}"));
        return spec.ToJsonString();
    }

    /// <summary>Writes the numbers that the Swarm has chosen into the spec. It would choose others for ports that come back.</summary>
    internal static string WithPortNumbers(string json, IReadOnlyList<PortConfig> ports)
    {
        var spec = JsonNode.Parse(json)!;
        foreach (var (port, known) in (spec["EndpointSpec"]?["Ports"] as JsonArray ?? []).Zip(ports).Where(p => p.Second.PublishedPort > 0))
            port!["PublishedPort"] = known.PublishedPort;
        return spec.ToJsonString();
    }

    internal static bool IsOnItsHosts(SourceWorkload workload, IReadOnlyList<ServiceTask> tasks)
    {
        var nodes = tasks.OrderBy(task => task.Slot).Select(task => task.NodeId.Value);
        return tasks.Any(task => VolumeMounts.All(task.Spec).Any(VolumeMounts.IsPerSlot))
            ? nodes.SequenceEqual(workload.Hosts, StringComparer.Ordinal)
            : nodes.ToHashSet(StringComparer.Ordinal).SetEquals(workload.Hosts);
    }

    private static JsonNode Marked(string json)
    {
        var spec = JsonNode.Parse(json)!;
        Child(spec, "Labels")[Label] = "true";
        return spec;
    }

    private static void Constrain(JsonNode spec, IEnumerable<string> more)
    {
        var constraints = (Child(Child(spec, "TaskTemplate"), "Placement")["Constraints"] ??= new JsonArray()).AsArray();
        foreach (var constraint in more.Except(constraints.Select(c => (string)c!).ToList(), StringComparer.Ordinal))
            constraints.Add((JsonNode)constraint);
    }

    private static JsonNode Child(JsonNode parent, string name) => parent[name] ??= new JsonObject();
}
