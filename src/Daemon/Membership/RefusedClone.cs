using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.Extensions.Logging;
using Orchestrator.Daemon.Identity;
using Orchestrator.Daemon.Roles;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Daemon.Membership;

/// <summary>A host whose node runs elsewhere. It takes no part in the cluster, and only keeps telling the leader that it exists.</summary>
internal sealed class RefusedClone : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    /// <summary>A manager that has merely got another address waits this long at its first start there.</summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(10);

    private readonly LoopSupervisor loops;

    /// <param name="member">Its certificate and its list of managers are used also after its end.</param>
    /// <param name="marker">The path of the file that makes the refusal last.</param>
    internal RefusedClone(ActiveNode member, string marker, TimeProvider time, ILogger log)
    {
        var node = member.Identity.Current.NodeId;
        Reason = $"This host is a clone of node {node}, which runs elsewhere, so it takes no part in the swarm. Run \"orch swarm leave "
            + $"--force\" here and join it as a new node. To let it replace that node, switch the node off, delete {marker} and restart "
            + "this daemon.";
        log.IsClone(node.Value);
        new LoopWork("refused clone", time, log).Try("storing the refusal", () =>
        {
            AtomicFile.Replace(marker, []);
            FileOps.SyncDirectory(Path.GetDirectoryName(marker)!);
        });
        var heartbeat = new HeartbeatRequest { NodeId = node, SessionId = "none", CloneBoot = member.Boot.Current };
        loops = new(time, log, SwarmParts.Jitter);
        // The original may lead, and the list has this host's address for it.
        ManagerPeer[] original = member.Identity.Current is { Worker: false, FormerAddr: { } former }
            ? [new() { NodeId = node, Address = former }]
            : [];
        foreach (var manager in member.Managers.Known.Concat(original))
        {
            loops.Start(
                $"clone's calls to {manager.Address}", stop => CallAsync(member.Managers, manager, heartbeat, time, stop),
                LoopFailurePolicy.Restart);
        }
    }

    /// <summary>With the remedy.</summary>
    internal string Reason { get; }

    /// <summary>
    /// Whether another host responds with this manager's certificate at its advertised or its former address. Call it before the cluster
    /// port opens. A manager cannot wait for a leader's verdict: it may be needed to elect one, or would elect itself.
    /// </summary>
    internal static async Task<bool> FindsOriginalAsync(ActiveNode member, TimeProvider time, CancellationToken stop) =>
        member.Boot.HasMoved && (await FindsOriginalAtFormerAddressAsync(member, time, stop)
            || await RespondsAsync(member, ClusterEndpoints.Parse(member.Identity.Current.ClusterAddr), time, stop));

    /// <summary>The same for the former address alone, also while the cluster port is open.</summary>
    internal static async Task<bool> FindsOriginalAtFormerAddressAsync(ActiveNode member, TimeProvider time, CancellationToken stop) =>
        ClusterEndpoints.Parse(member.Identity.Current.FormerAddr ?? "") is IPEndPoint former
        && !NodeAddresses.IsOnInterface(former.Address) && await RespondsAsync(member, former, time, stop);

    private static async Task<bool> RespondsAsync(ActiveNode member, EndPoint? endpoint, TimeProvider time, CancellationToken stop)
    {
        var own = member.Identity.Current;
        if (own.Worker || endpoint is null)
            return false;
        using var deadline = new Deadline(HandshakeTimeout, time, stop);
        try
        {
            var connect = MutualTls.Client(ConnectAsync, member.Credentials, time, new(NodeRole.Manager, own.NodeId));
            await using var connection = await connect(deadline.Token);
            return true;
        }
        catch (Exception e) when (e is IOException or SocketException or AuthenticationException or OperationCanceledException)
        {
            stop.ThrowIfCancellationRequested();
            return false;
        }

        async ValueTask<Stream> ConnectAsync(CancellationToken ends)
        {
            using var limit = new Deadline(ConnectTimeout, time, ends);
            return await RpcConnects.Tcp(endpoint)(limit.Token);
        }
    }

    public ValueTask DisposeAsync() => loops.DisposeAsync();

    private static async Task CallAsync(
        ManagerLinks links, ManagerPeer manager, HeartbeatRequest heartbeat, TimeProvider time, CancellationToken stop)
    {
        using var channel = links.Open(manager);
        while (true)
        {
            try
            {
                await DispatcherRpc.Client(channel).HeartbeatAsync(heartbeat, stop);
            }
            catch (RpcException)
            {
                // Only the leader takes the call, and any manager may lead next time.
            }

            await Task.Delay(Interval, time, stop);
        }
    }
}
