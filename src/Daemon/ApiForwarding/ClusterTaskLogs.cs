using System.Runtime.CompilerServices;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Daemon.ApiForwarding;

/// <summary>Reads the logs of all tasks of the cluster: on this node from its own containers, on other nodes over the network.</summary>
/// <param name="own">The logs of this node's tasks.</param>
internal sealed class ClusterTaskLogs(NodeId self, ITaskLogs own, NodeLinks links, ICluster cluster) : ITaskLogs
{
    private readonly Lock guard = new();
    private readonly Dictionary<NodeId, SharedChannel> channels = [];

    public async IAsyncEnumerable<LogRecord> ReadAsync(ServiceTask task, LogQuery query, [EnumeratorCancellation] CancellationToken stop)
    {
        if (task.NodeId == self)
        {
            await foreach (var record in own.ReadAsync(task, query, stop))
                yield return record;
            yield break;
        }

        using var channel = Acquire(task.NodeId);
        await using var records = TaskLogsRpc.Client(channel.Rpc).ReadAsync(task, query, stop).GetAsyncEnumerator(stop);
        while (await NextAsync(records, task.NodeId))
            yield return records.Current;
    }

    private async Task<bool> NextAsync(IAsyncEnumerator<LogRecord> records, NodeId node)
    {
        try
        {
            return await records.MoveNextAsync();
        }
        catch (RpcException failure)
        {
            // The node either reported a problem with the log, or did not answer.
            throw failure.Status == RpcStatus.FailedPrecondition
                ? new InvalidOperationException(failure.Detail, failure)
                : new NodeSilentException($"{NodeLinks.Describe(cluster.Current, node)} is not available: {failure.Detail}", failure);
        }
    }

    /// <summary>All logs that are read from a node at the same time share one connection, which is closed with the last of them.</summary>
    private ChannelLease Acquire(NodeId node)
    {
        lock (guard)
        {
            if (!channels.TryGetValue(node, out var shared))
                channels[node] = shared = new(links.Open(() => cluster.Current, node));

            shared.Readers++;
            return new(this, node, shared.Rpc);
        }
    }

    private void Release(NodeId node)
    {
        lock (guard)
        {
            if (channels[node] is var shared && --shared.Readers > 0)
                return;
            channels.Remove(node);
            shared.Rpc.Dispose();
        }
    }

    private sealed class SharedChannel(RpcChannel rpc)
    {
        internal RpcChannel Rpc => rpc;

        internal int Readers { get; set; }
    }

    private readonly struct ChannelLease(ClusterTaskLogs from, NodeId node, RpcChannel rpc) : IDisposable
    {
        internal RpcChannel Rpc => rpc;

        public void Dispose() => from.Release(node);
    }
}
