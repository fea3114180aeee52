using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Daemon.Identity;
using Orchestrator.Daemon.Roles;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;

namespace Orchestrator.Daemon.Takeover;

/// <summary>
/// The only manager's side: keeps its successors' copies of the state current, and asks them whether they have taken over. It goes on
/// asking while the manager is locked or paused. Without a successor it has no timer.
/// </summary>
internal sealed class SuccessorLoop(
    SwarmParts parts, TakeoverFiles files, IdentityHolder identity, LocalManager manager, ManagerLinks links)
{
    private const string Subject = "takeover";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>The wait at the daemon's start for a successor that does not respond. The network may not be up yet.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(10);

    /// <summary>A successor's copy is reported when it has failed for this long.</summary>
    private static readonly TimeSpan FailureDelay = TimeSpan.FromSeconds(30);

    /// <summary>Limits the rate of large copies. Their size counts, because a busy host would stretch a measured time.</summary>
    private const double BytesPerSecond = 256 << 10;

    private readonly Wakeup wakeup = new();
    private readonly Dictionary<ManagerPeer, Successor> successors = [];
    private TakeoverRecord record = new();

    internal required CredentialHolder Credentials { get; init; }

    /// <summary>A manager has started on this node.</summary>
    internal void Wake() => wakeup.Set();

    /// <summary>Call it before the manager and the agent start. Returns the successor that has taken over; null if none says so.</summary>
    internal async Task<ManagerPeer?> AskAtStartAsync(CancellationToken stop)
    {
        record = files.ReadRecord();
        if (identity.Current.Worker)
            return null;
        var began = parts.Time.GetTimestamp();
        return record.ReplacedBy ?? (await Task.WhenAll(record.Successors.Select(AskAsync))).FirstOrDefault(peer => peer is not null);

        async Task<ManagerPeer?> AskAsync(ManagerPeer peer)
        {
            using var channel = Open(peer);
            for (; parts.Time.GetElapsedTime(began) < StartTimeout; await Task.Delay(Interval, parts.Time, stop))
            {
                if (await TryAskAsync(channel, peer, stop) is { } status)
                    return status.HasTakenOver ? peer : null;
            }

            return null;
        }
    }

    /// <summary>Runs until a successor has taken over, and returns it.</summary>
    internal async Task<ManagerPeer> RunAsync(CancellationToken stop)
    {
        try
        {
            while (true)
            {
                var (host, state) = (manager.Host, manager.Host?.Cluster.Current);
                var wanted = state is null ? [] : ListWanted(state);
                Keep(identity.Current.Worker ? [] : [.. wanted.Concat(ListRemaining(state)).DistinctBy(peer => peer.NodeId)]);
                foreach (var (peer, successor) in successors.ToList())
                {
                    if (await TryAskAsync(successor.Channel, peer, stop) is not { } status)
                        continue;
                    if (status.HasTakenOver)
                        return peer;
                    if (state is not null)
                        await UpdateAsync(peer, successor, wanted.Contains(peer) ? state : null, status.Index, stop);
                }

                using (successors.Count == 0 ? host?.WakeOnSettings(state!, wakeup) : null)
                    await wakeup.WaitAsync(successors.Count == 0 ? null : Interval, parts.Time, stop);
            }
        }
        finally
        {
            foreach (var peer in successors.Keys.ToList())
                Close(peer);
        }
    }

    private static ManagerPeer PeerOf(Node node) => new() { NodeId = node.Id, Address = node.ClusterAddr ?? "" };

    private List<ManagerPeer> ListWanted(ClusterState state) =>
        TakeoverRules.ListSuccessors(state, identity.Current.NodeId).ConvertAll(PeerOf);

    /// <summary>A worker without the label stays a successor until it has deleted its copy, or has been removed.</summary>
    private IEnumerable<ManagerPeer> ListRemaining(ClusterState? state) => state is null
        ? record.Successors
        : record.Successors.Select(peer => state.Nodes.GetValueOrDefault(peer.NodeId)).OfType<Node>().Select(PeerOf);

    private void Keep(List<ManagerPeer> peers)
    {
        if (!peers.SequenceEqual(record.Successors))
        {
            files.WriteRecord(record with { Successors = peers });
            record = record with { Successors = peers };
        }

        foreach (var gone in successors.Keys.Except(peers).ToList())
            Close(gone);
        foreach (var peer in peers.Where(peer => !successors.ContainsKey(peer)))
            successors[peer] = new(Open(peer)) { CurrentAt = parts.Time.GetTimestamp() };
    }

    private void Close(ManagerPeer peer)
    {
        if (successors.Remove(peer, out var successor))
            successor.Channel.Dispose();
        parts.Worker.Conditions.Set(ConditionTypes.BackupFailing, $"{Subject} {peer.NodeId}", null);
    }

    /// <param name="state">Null: the worker is to delete its copy.</param>
    private async Task UpdateAsync(ManagerPeer peer, Successor successor, ClusterState? state, ulong held, CancellationToken stop)
    {
        var (time, problem) = (parts.Time, (string?)null);
        if (state is not null && (state.Index == held || time.GetElapsedTime(successor.CurrentAt) < successor.Pause))
            return;
        try
        {
            var copy = state is null ? null : StateCopies.Make(state, identity.Current.NodeId, time.GetUtcNow());
            successor.Pause = TimeSpan.FromSeconds((copy?.Backup.Length ?? 0) / BytesPerSecond);
            await TakeoverRpc.StoreAsync(successor.Channel, copy, stop);
            successor.CurrentAt = time.GetTimestamp();
            if (state is null)
                Keep([.. record.Successors.Except([peer])]);
        }
        catch (Exception e) when (e is RpcException or BackupException && !stop.IsCancellationRequested)
        {
            if (time.GetElapsedTime(successor.CurrentAt) > FailureDelay)
                problem = $"the copy of the cluster's state on the worker at {peer.Address} cannot be updated: {e.Message}";
        }

        parts.Worker.Conditions.Set(ConditionTypes.BackupFailing, $"{Subject} {peer.NodeId}", problem);
    }

    /// <summary>Null: the node does not respond, which the cluster reports as for any node.</summary>
    private async Task<TakeoverStatus?> TryAskAsync(RpcChannel channel, ManagerPeer peer, CancellationToken stop)
    {
        try
        {
            var status = await TakeoverRpc.AskAsync(channel, identity.Current.Member, stop);
            if (!status.HasTakenOver)
                return status;

            // Only a manager's certificate proves that the node has opened its copy. A worker's word must not stop the cluster.
            using var asManager = links.Open(peer);
            return await TakeoverRpc.AskAsync(asManager, identity.Current.Member, stop);
        }
        catch (RpcException) when (!stop.IsCancellationRequested)
        {
            return null;
        }
    }

    private RpcChannel Open(ManagerPeer peer) => new(new()
    {
        Connect = MutualTls.Client(
            ClusterEndpoints.Parse(peer.Address) is { } endpoint
                ? NodeLinks.WithKeepAlive(RpcConnects.Tcp(endpoint))
                : _ => throw new IOException($"'{peer.Address}' is not a valid address"),
            Credentials, parts.Time, new(Role: null, peer.NodeId)),
        ConnectTimeout = NodeLinks.ConnectTimeout,
        Time = parts.Time,
    });

    private sealed class Successor(RpcChannel channel)
    {
        internal RpcChannel Channel => channel;

        /// <summary>The timestamp of the last copy that the worker has stored.</summary>
        internal long CurrentAt { get; set; }

        /// <summary>The least time from then until the next copy.</summary>
        internal TimeSpan Pause { get; set; }
    }
}
