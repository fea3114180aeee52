using Orchestrator.Shared.Model;
using Orchestrator.Worker.Agent.Replication;

namespace Orchestrator.Worker.Agent.Standbys;

/// <summary>
/// Confirms the copies of all idle volumes that share a standby in one call, because a TLS handshake costs more than all their checks.
/// Thread-safe.
/// </summary>
internal sealed class IdleConfirmations(TimeProvider time)
{
    /// <summary>So many requests with the longest names fit into a message.</summary>
    private const int MaxRequests = 100;

    /// <summary>The checks of all idle volumes begin at the same time, and most end within this time.</summary>
    private static readonly TimeSpan GatherTime = TimeSpan.FromMilliseconds(250);

    private readonly Lock guard = new();
    private readonly Dictionary<NodeId, Batch> open = [];

    /// <summary>False: the node needs another copy, or has a reason to refuse one, which that copy then reports.</summary>
    /// <param name="call">Sends a request to the node. Only that of a batch's first request is used, and it has to end by itself.</param>
    /// <exception cref="IOException">The node cannot be reached in time.</exception>
    internal async Task<bool> TryConfirmAsync(
        NodeId node, VolumePeerRequest request, Func<VolumePeerRequest, Task<VolumePeerReply>> call, CancellationToken stop)
    {
        Task<VolumePeerReply> reply;
        lock (guard)
        {
            if (open.GetValueOrDefault(node) is not { Requests.Count: < MaxRequests } batch)
            {
                open[node] = batch = new();
                batch.Reply = SendAsync(node, batch, call);
            }

            batch.Requests.Add(request);
            reply = batch.Reply!;
        }

        return (await reply.WaitAsync(stop)).Confirmed.Contains(request.Volume, StringComparer.Ordinal);
    }

    private async Task<VolumePeerReply> SendAsync(NodeId node, Batch batch, Func<VolumePeerRequest, Task<VolumePeerReply>> call)
    {
        await Task.Delay(GatherTime, time);
        lock (guard)
        {
            if (open.GetValueOrDefault(node) == batch)
                open.Remove(node);
        }

        return await call(batch.Requests[0] with { Unchanged = null, Confirmations = batch.Requests });
    }

    private sealed class Batch
    {
        internal List<VolumePeerRequest> Requests { get; } = [];

        internal Task<VolumePeerReply>? Reply { get; set; }
    }
}
