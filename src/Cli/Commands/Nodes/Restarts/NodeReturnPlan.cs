using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Problems;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Cli.Commands.Nodes.Restarts;

/// <summary>A node's work, as the node and the managers report it.</summary>
/// <param name="Own">The node's report.</param>
/// <param name="Tasks">The tasks that should run on the node.</param>
internal sealed record NodeObservation(SwarmInfo Own, Node Node, IReadOnlyList<ServiceTask> Tasks, bool HasProxy)
{
    /// <summary>The node's problems, as the managers judge them.</summary>
    internal IReadOnlyList<ClusterProblem> Problems { get; init; } = [];

    internal static async Task<NodeObservation> ReadAsync(ClusterConnections cluster, NodeId id, CancellationToken stop)
    {
        var own = await cluster[id].ReadStateAsync(stop);

        // A manager responds to this call only when it has applied all that the leader has committed.
        if (own.ControlAvailable)
            await cluster[id].CallAsync((client, token) => client.GetAsync<Swarm>("/swarm", token), stop);
        var filters = EngineClient.Filters(Flags.Filters(["desired-state=running"], ("node", id.Value)));
        return new(
            own, await cluster.GetAsync<Node>($"/nodes/{EngineClient.Name(id.Value)}", stop),
            await cluster.GetAsync<IReadOnlyList<ServiceTask>>(EngineClient.Query("/tasks", ("filters", filters)), stop),
            await HasProxyAsync(cluster[id], stop))
        {
            Problems = (await cluster.CallAsync((client, token) => ProblemCommands.ReadAsync(client, all: true, token), stop)).Problems
                .Where(problem => problem.Kind == ProblemSubject.Node && problem.SubjectId == id.Value).ToList(),
        };
    }

    private static async Task<bool> HasProxyAsync(NodeConnection node, CancellationToken stop)
    {
        try
        {
            await node.CallAsync(
                (client, token) => client.SendRawAsync(HttpMethod.Get, "/orch/proxy/logs?tail=0", null, body => body, token), stop);
            return true;
        }
        catch (EngineException none) when (none.Status is 404 or 503)
        {
            return false;
        }
    }
}

/// <summary>Decides whether a node does again what it did before its restart.</summary>
internal static class NodeReturnPlan
{
    /// <summary>Covers the first heartbeats, which renew leases and report conditions, and a crash just after the start.</summary>
    internal static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(3);

    /// <summary>Returns the first thing that the node lacks; null if it is back.</summary>
    /// <param name="version">The version of the program that the node runs now.</param>
    internal static string? FindMissing(NodeObservation before, NodeObservation now, string? version)
    {
        var node = now.Node;
        if (now.Own.LocalNodeState != LocalNodeState.Active)
            return now.Own.Error.Length > 0 ? now.Own.Error : "it is not active in the cluster";

        // With the long heartbeat period, the state "ready" alone proves nothing. A node learns the state of the encryption in its session.
        if (node.Status.State != NodeState.Ready || node.Description?.Engine.EngineVersion != version || now.Own.Encryption is null)
            return "it has not reported to the leader";
        if (node.ManagerStatus is { } manager && (manager.Reachability != Reachability.Reachable || !now.Own.ControlAvailable))
            return "its manager is not reachable";
        if (now.Problems.FirstOrDefault(problem => problem.Type.ImpairsNode && before.Problems.All(old => old.Code != problem.Code))
            is { } fault)
            return $"{fault.Code}: {fault.Argument("error")}";
        if (before.HasProxy && !now.HasProxy)
            return "its proxy does not respond";
        var stopped = now.Tasks.FirstOrDefault(task => task.Status.State != TaskState.Running && before.Tasks.Any(earlier =>
            earlier.Status.State == TaskState.Running && earlier.ServiceId == task.ServiceId && earlier.Slot == task.Slot));
        return stopped is null ? null : $"its task {stopped.Id.Value} is not running";
    }
}
