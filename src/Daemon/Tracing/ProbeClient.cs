using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Rules;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker;

namespace Orchestrator.Daemon.Tracing;

/// <summary>A node's result, or the reason why it has none.</summary>
internal readonly record struct ProbeResponse(NetworkProbeResult? Result, string? Problem);

/// <summary>The manager that a trace or a check runs on.</summary>
internal sealed record ProbedCluster(ClusterState State, NodeId Self, RemoteEngineClient Engine);

/// <summary>Runs probes on this host and, from a manager, on the other nodes.</summary>
/// <param name="cluster">Null: no manager runs on this host.</param>
internal sealed class ProbeClient(NetworkProbeRunner local, ProbedCluster? cluster, TimeProvider time)
{
    /// <summary>A look-up can wait for several servers, and a search for the largest packet for many replies.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    internal async Task<ProbeResponse> AskAsync(TraceNode node, NetworkProbe probe, CancellationToken stop)
    {
        if (cluster is null || node.Id is not { } id || id == cluster.Self)
            return new(await local.RunAsync(probe, stop), Problem: null);
        if (cluster.State.Nodes.GetValueOrDefault(id) is { } known && !ClusterCapabilities.NetworkProbes.IsSupportedBy(known))
            return new(
                null, $"it runs orch {ClusterCapability.GetRelease(known)}, and probes need {ClusterCapabilities.NetworkProbes.Release}");
        using var deadline = new Deadline(Timeout, time, stop);
        try
        {
            return Read(probe, await cluster.Engine.AskAsync(
                cluster.State, id, HttpMethod.Post, NetworkProbe.Route, ModelJson.Write(probe), deadline.Token));
        }
        catch (NodeUnreachableException silent)
        {
            return new(null, silent.Message);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return new(null, $"it did not respond within {Timeout.TotalSeconds:0} seconds");
        }
    }

    private static ProbeResponse Read(NetworkProbe probe, NodeResponse response)
    {
        try
        {
            if (response.Status != StatusCodes.Status200OK)
                return new(null, ModelJson.Read<ErrorReply>(response.Body).Message);
            var result = ModelJson.Read<NetworkProbeResult>(response.Body);
            return (result.Outgoing.Count, result.Incoming.Count, result.Peers.Count)
                == (probe.Outgoing.Count, probe.Incoming.Count, probe.Peers.Count)
                ? new(result, Problem: null)
                : new(null, "its response does not match the request");
        }
        catch (JsonException unreadable)
        {
            return new(null, $"its response is not readable: {unreadable.Message}");
        }
    }
}
