using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;

namespace Orchestrator.Daemon.ApiForwarding;

/// <summary>A call to a node's cluster port has no result. The message is a sentence with the reason.</summary>
internal sealed class NodeUnreachableException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>A manager's connections to the cluster ports of other nodes, managers and workers.</summary>
/// <param name="credentials">This manager's certificate.</param>
internal sealed class NodeLinks(CredentialHolder credentials, TimeProvider time)
{
    /// <summary>The time limit for connecting, including the TLS handshake.</summary>
    internal static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);

    /// <summary>
    /// For both ends of a connection between nodes: it counts as broken after ten seconds of silence, even while data waits to be sent.
    /// </summary>
    internal static readonly TcpKeepAlive KeepAlive = new(Idle: 4, Interval: 2, ProbeCount: 3) { AlsoWhileSending = true };

    /// <summary>Connects to a node's Engine API.</summary>
    /// <exception cref="NodeUnreachableException">The node does not answer, or another host answers at its address.</exception>
    internal Task<HalfCloseTlsStream> EngineAsync(ClusterState state, NodeId node, CancellationToken stop) =>
        EngineAsync(state, node, AddressOf(state, node), stop);

    /// <summary>The same at a given address.</summary>
    internal async Task<HalfCloseTlsStream> EngineAsync(ClusterState state, NodeId node, string? address, CancellationToken stop)
    {
        using var deadline = new Deadline(ConnectTimeout, time, stop);
        try
        {
            return new((SslStream)await To(address, node, MutualTls.Http11)(deadline.Token));
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw new NodeUnreachableException($"{Describe(state, node)} does not answer within {ConnectTimeout.TotalSeconds:0} seconds");
        }
        catch (Exception failure) when (failure is IOException or SocketException or AuthenticationException)
        {
            throw new NodeUnreachableException($"{Describe(state, node)} can't be reached: {failure.GetBaseException().Message}", failure);
        }
    }

    /// <summary>Opens a gRPC channel to a node. The caller disposes it.</summary>
    /// <param name="state">Read for each connection, because the node's address may change.</param>
    internal RpcChannel Open(Func<ClusterState> state, NodeId node) => new(new()
    {
        Connect = stop => To(AddressOf(state(), node), node, MutualTls.Http2)(stop),
        ConnectTimeout = ConnectTimeout,
        KeepAlive = TimeSpan.FromSeconds(3),
        Time = time,
    });

    private static string? AddressOf(ClusterState state, NodeId id) =>
        state.Nodes.GetValueOrDefault(id) is { } node && PauseSteps.MayCall(state, node) ? WireGuardNodes.DialAddress(node) : null;

    private RpcConnect To(string? address, NodeId node, SslApplicationProtocol protocol)
    {
        RpcConnect tcp = address is not { Length: > 0 } ? _ => throw new IOException("it has not reported an address yet")
            : ClusterEndpoints.Parse(address) is not { } endpoint ? _ => throw new IOException($"its address '{address}' is not valid")
            : WithKeepAlive(RpcConnects.Tcp(endpoint));
        return MutualTls.Client(tcp, credentials, time, new(Role: null, node), protocol);
    }

    /// <summary>Names a node in an error: <c>node host2 (ID) at 10.0.0.2:2377, which is down,</c></summary>
    internal static string Describe(ClusterState state, NodeId node)
    {
        if (!state.Nodes.TryGetValue(node, out var known))
            return $"node {node}, which is no longer a member,";
        var name = known.Description is { Hostname.Length: > 0 } description ? $"{description.Hostname} ({node})" : node.Value;
        var remark = known.Status.State == NodeState.Down ? ", which is down,"
            : known.Description is { IsBehindNat: true, WireGuard: null }
                ? ", which is behind NAT and needs \"orch swarm update --encrypt\","
            : "";
        return $"node {name}{(known.ClusterAddr is { } address ? $" at {address}" : "")}{remark}";
    }

    /// <summary>Applies <see cref="KeepAlive"/>, which detects a node that is gone.</summary>
    internal static RpcConnect WithKeepAlive(RpcConnect connect) => async stop =>
    {
        var stream = await connect(stop);
        if (stream is NetworkStream { Socket: var socket })
            KeepAlive.Apply(socket);
        return stream;
    };
}
