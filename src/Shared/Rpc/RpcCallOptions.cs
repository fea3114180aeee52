using System.Net;
using Grpc.Core;
using Orchestrator.Shared.Security;

namespace Orchestrator.Shared.Rpc;

/// <summary>The options of one call.</summary>
public sealed record RpcCallOptions
{
    public static readonly RpcCallOptions Default = new();

    public RpcMetadata Metadata { get; init; } = RpcMetadata.Empty;

    /// <summary>The time limit of the whole call. The server receives the deadline. Null: no limit.</summary>
    public TimeSpan? Timeout
    {
        get;
        init => field = value is null || value > TimeSpan.Zero ? value : throw new ArgumentOutOfRangeException(nameof(value));
    }
}

/// <summary>The call that a handler serves.</summary>
public sealed class RpcServerCall
{
    private readonly ServerCallContext context;

    internal RpcServerCall(ServerCallContext context, PeerIdentity? peer) => (this.context, Peer) = (context, peer);

    public RpcMetadata Metadata => new(context.RequestHeaders);

    /// <summary>
    /// The caller according to its certificate. Null without a certificate, which only happens in methods that anyone may call.
    /// </summary>
    public PeerIdentity? Peer { get; }

    /// <summary>The source address of the connection; null on a unix socket.</summary>
    public IPAddress? RemoteAddress => context.GetHttpContext().Connection.RemoteIpAddress;

    /// <summary>Cancelled when the deadline passes or the caller disconnects.</summary>
    public CancellationToken Stop => context.CancellationToken;

    /// <summary>Begins the response with headers. Only possible before the first message.</summary>
    public Task BeginAsync(RpcMetadata headers) => context.WriteResponseHeadersAsync(headers.Entries);
}
