using System.Net;
using System.Text.Json.Serialization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Shared.Protocol;

/// <summary>A node's request to find out whether the manager can connect to it.</summary>
/// <param name="Source">The address from which the node sends the request.</param>
public sealed record DialBackRequest(string Source);

/// <summary>The response to a <see cref="DialBackRequest"/>.</summary>
/// <param name="IsBehindNat">A router has translated the request's source, and the node's advertised address does not lead to it.</param>
public sealed record DialBackReply([property: JsonPropertyName("CallsOut")] bool IsBehindNat);

/// <summary>Client and server of the gRPC service by which a node finds out that it can only call out.</summary>
public static class DialBackRpc
{
    private static readonly RpcMethod<DialBackRequest, DialBackReply> Check = new(
        RpcKind.Unary, "orch.DialBack", "Check", new JsonCodec<DialBackRequest>(ModelJson.Type<DialBackRequest>()),
        new JsonCodec<DialBackReply>(ModelJson.Type<DialBackReply>()));

    private static readonly RpcCallOptions Short = new() { Timeout = TimeSpan.FromSeconds(15) };

    /// <param name="connects">Tries to connect to the caller at the address that the cluster has stored for it.</param>
    public static void Map(RpcServer server, Func<NodeId, CancellationToken, Task<bool>> connects) => server.MapUnary(
        Check, RpcAccess.Node,
        async (request, call) =>
            new DialBackReply(IsTranslated(request.Source, call.RemoteAddress) && !await connects(call.Peer!.NodeId, call.Stop)));

    public static Task<DialBackReply> CallAsync(RpcChannel channel, IPAddress source, CancellationToken stop) =>
        channel.CallAsync(Check, new DialBackRequest(source.ToString()), Short, stop);

    private static bool IsTranslated(string source, IPAddress? seen) => seen is not null && IPAddress.TryParse(source, out var sent)
        && !sent.MapToIPv6().GetAddressBytes().AsSpan().SequenceEqual(seen.MapToIPv6().GetAddressBytes());
}
