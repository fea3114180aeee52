using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker;

namespace Orchestrator.Daemon.Tracing;

/// <summary>A node's result, or the reason why it has none.</summary>
internal sealed record ProbeResponse(NetworkProbeResult? Result, string? Problem);

/// <summary>A probe, and the node that is to run it.</summary>
internal sealed record ProbeCall(TraceNode Node, NetworkProbe Probe);

/// <summary>The manager that a trace or a check runs on.</summary>
internal sealed record ProbedCluster(ClusterState State, NodeId Self, RemoteEngineClient Engine);

/// <summary>Runs probes on this host and, from a manager, on the other nodes.</summary>
/// <param name="cluster">Null: no manager runs on this host.</param>
internal sealed class ProbeClient(NetworkProbeRunner local, ProbedCluster? cluster, TimeProvider time)
{
    /// <summary>A look-up can wait for several servers, and a search for the largest packet for many replies.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    internal async Task<ProbeResponse> AskAsync(TraceNode node, NetworkProbe probe, CancellationToken stop) =>
        (await AskAsync([new(node, probe)], stop))[0];

    /// <summary>A node may count as down only because of the fault that the probes look for.</summary>
    internal Task<IReadOnlyList<ProbeResponse>> AskAsync(IEnumerable<ProbeCall> calls, CancellationToken stop) =>
        new NodeFanOut(Timeout, time).AskEvenDownAsync(calls, CallAsync, (_, problem) => new(null, problem), stop);

    private async Task<ProbeResponse> CallAsync(ProbeCall call, CancellationToken stop)
    {
        var (node, probe) = call;
        if (cluster is null || node.Id is not { } id || id == cluster.Self)
            return new(await local.RunAsync(probe, stop), Problem: null);
        var result = (await cluster.Engine.AskAsync(cluster.State, id, HttpMethod.Post, NetworkProbe.Route, ModelJson.Write(probe), stop))
            .Read<NetworkProbeResult>();
        return (result.Outgoing.Count, result.Incoming.Count, result.Peers.Count)
            == (probe.Outgoing.Count, probe.Incoming.Count, probe.Peers.Count)
            ? new(result, Problem: null)
            : new(null, "its response does not match the request");
    }
}
