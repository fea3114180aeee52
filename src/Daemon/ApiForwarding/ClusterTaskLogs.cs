using System.Runtime.CompilerServices;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker;

namespace Orchestrator.Daemon.ApiForwarding;

/// <summary>Reads the logs of all tasks of the cluster: on this node from its own disk, on other nodes over the network.</summary>
internal sealed class ClusterTaskLogs(NodeId self, WorkerHost own, NodeLinks links, ICluster cluster) : ITaskLogs, IArchivedLogs
{
    private readonly Lock guard = new();
    private readonly Dictionary<NodeId, SharedChannel> channels = [];

    public IAsyncEnumerable<LogRecord> ReadAsync(ServiceTask task, LogQuery query, CancellationToken stop) => task.NodeId == self
        ? own.TaskLogs.ReadAsync(task, query, stop)
        : ReadRemoteAsync(task.NodeId, rpc => TaskLogsRpc.Client(rpc).ReadAsync(task, query, stop), stop);

    public IAsyncEnumerable<ArchivedLine> ReadAsync(ArchiveQuery query, CancellationToken stop) => query.Node == self
        ? own.ArchivedLogs.ReadAsync(query, stop)
        : ReadRemoteAsync(query.Node, rpc => ArchivedLogsRpc.Client(rpc).ReadAsync(query, stop), stop);

    public async Task<ArchiveSummary> DescribeAsync(ArchiveQuery query, CancellationToken stop)
    {
        if (query.Node == self)
            return await own.ArchivedLogs.DescribeAsync(query, stop);
        using var channel = Acquire(query.Node);
        try
        {
            return await ArchivedLogsRpc.Client(channel.Rpc).DescribeAsync(query, stop);
        }
        catch (RpcException failure)
        {
            throw Explain(failure, query.Node);
        }
    }

    private async IAsyncEnumerable<T> ReadRemoteAsync<T>(
        NodeId node, Func<RpcChannel, IAsyncEnumerable<T>> read, [EnumeratorCancellation] CancellationToken stop)
    {
        using var channel = Acquire(node);
        await using var records = read(channel.Rpc).GetAsyncEnumerator(stop);
        while (true)
        {
            try
            {
                if (!await records.MoveNextAsync())
                    yield break;
            }
            catch (RpcException failure)
            {
                throw Explain(failure, node);
            }

            yield return records.Current;
        }
    }

    /// <summary>The node either reported a problem with the log, or did not answer.</summary>
    private Exception Explain(RpcException failure, NodeId node) => failure.Status == RpcStatus.FailedPrecondition
        ? new InvalidOperationException(failure.Detail, failure)
        : new NodeSilentException($"{NodeLinks.Describe(cluster.Current, node)} is not available: {failure.Detail}", failure);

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
