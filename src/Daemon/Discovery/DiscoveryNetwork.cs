using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;

namespace Orchestrator.Daemon.Discovery;

/// <summary>Calls addresses at which any node of this cluster, another host or nothing may be.</summary>
internal sealed class DiscoveryNetwork(CredentialHolder credentials, LinkQuery link, TimeProvider time) : IDiscoveryNetwork
{
    /// <summary>Short, because most addresses of a search lead nowhere. It includes the lookup of a name.</summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(1.2);

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(8);

    public async Task<LocateResponse?> CallAsync(string address, NodeContact own, CancellationToken stop)
    {
        if (ClusterEndpoints.Parse(address) is not { } endpoint)
            return null;
        PeerIdentity? peer = null;
        using var deadline = new Deadline(CallTimeout, time, stop);
        using var channel = new RpcChannel(new() { Connect = HandshakeAsync, ConnectTimeout = CallTimeout, Time = time });
        try
        {
            var contact = await DiscoveryRpc.CallAsync(channel, own, deadline.Token);
            return new(address, peer!.NodeId, contact) { IsFromManager = peer.Role == NodeRole.Manager };
        }
        catch (RpcException refusal) when (peer is not null
            && refusal.Status is RpcStatus.PermissionDenied or RpcStatus.Unauthenticated)
        {
            return new(address, peer.NodeId, new("")) { IsDisowned = refusal.Status == RpcStatus.PermissionDenied };
        }
        catch (Exception failure) when (failure is RpcException or OperationCanceledException && !stop.IsCancellationRequested)
        {
            return null;
        }

        async ValueTask<Stream> HandshakeAsync(CancellationToken ends)
        {
            var connect = MutualTls.Client(token => ConnectAsync(endpoint, token), credentials, time, PeerExpectation.AnyNode);
            var tls = (SslStream)await connect(ends);
            peer = NodeSubject.Read((X509Certificate2)tls.RemoteCertificate!);
            return tls;
        }
    }

    public Task<IReadOnlyList<string>> QueryLinkAsync(IReadOnlyList<int> ports, CancellationToken stop) => link.AskAsync(ports, stop);

    private async ValueTask<Stream> ConnectAsync(EndPoint endpoint, CancellationToken stop)
    {
        using var limit = new Deadline(ConnectTimeout, time, stop);
        return await RpcConnects.Tcp(endpoint)(limit.Token);
    }
}
