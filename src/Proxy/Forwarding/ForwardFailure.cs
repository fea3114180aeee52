using System.Net.Sockets;
using Microsoft.AspNetCore.Http;
using Orchestrator.Proxy.Upstream;
using Orchestrator.Shared.Model;

namespace Orchestrator.Proxy.Forwarding;

internal enum FailureKind
{
    /// <summary>The client left, paused for too long, or sent something invalid.</summary>
    Client,

    /// <summary>There was no connection to the task.</summary>
    Unreachable,

    /// <summary>The task has refused the request's HTTP/2 stream, so it has certainly not acted on it.</summary>
    Refused,

    /// <summary>The connection ended without a response. The task may have acted on the request.</summary>
    Dropped,

    /// <summary>The task hangs, or its response is invalid or incomplete.</summary>
    Broken,
}

/// <summary>The failure of one attempt to forward a request.</summary>
/// <param name="Status">For the client, if it has no response yet.</param>
/// <param name="Reason">For the client and the access log, so it has nothing that a client or a task wrote.</param>
internal sealed record ForwardFailure(FailureKind Kind, int Status, string Reason)
{
    internal static ForwardFailure ClientLeft { get; } =
        new(FailureKind.Client, StatusCodes.Status499ClientClosedRequest, "the client has closed the request");

    internal static ForwardFailure Overloaded { get; } = new(FailureKind.Broken, 503, "the service has too many requests in flight");

    /// <summary>The client may have caused it, so it does not count against the task.</summary>
    internal bool IsExcused { get; init; }

    /// <summary>The client has left because no task responded. That is an error of the route, but says nothing about one task.</summary>
    internal bool HasWaitedInVain { get; init; }

    /// <summary>It counts among the errors of the route, whatever status the client has got.</summary>
    internal bool IsRouteError => HasWaitedInVain || this is { Kind: not FailureKind.Client, IsExcused: false };

    /// <summary>The wait for a task has ended without an attempt.</summary>
    internal static ForwardFailure OfOutage(BackendBalancer balancer, HttpRoute route) =>
        balancer.Backends.Length == 0 ? new(FailureKind.Unreachable, 503, "the service has no running task")
        : route.Port is null && Array.TrueForAll(balancer.Backends, backend => backend.Port is null)
            ? new(FailureKind.Unreachable, 503, "the port of the service's tasks is not known: name it in the route")
        : new(FailureKind.Unreachable, 502, "no task of the service accepts connections");

    /// <summary>A failure of the task before the head of its response.</summary>
    internal static ForwardFailure BeforeResponse(Exception cause) => cause switch
    {
        _ when FindConnectProblem(cause) is { } problem => new(FailureKind.Unreachable, 502, problem),
        _ when Find<RefusedStreamException>(cause) is { } refused => new(FailureKind.Refused, 502, refused.Message),
        _ when Find<StaleConnectionException>(cause) is { } stale => new(FailureKind.Dropped, 502, stale.Message) { IsExcused = true },
        InvalidResponseException or HttpRequestException
        {
            HttpRequestError: HttpRequestError.InvalidResponse or HttpRequestError.ConfigurationLimitExceeded
            or HttpRequestError.VersionNegotiationError,
        } => new(FailureKind.Broken, 502, InvalidResponseException.Reason),
        _ when Find<SocketException>(cause)?.SocketErrorCode is SocketError.TimedOut or SocketError.HostUnreachable =>
            new(FailureKind.Dropped, 504, "the task's host has stopped responding"),
        _ => new(FailureKind.Dropped, 502, "the task closed the connection without a response"),
    };

    /// <summary>A failure to read the request's body.</summary>
    internal static ForwardFailure InUpload(Exception cause) => cause switch
    {
        BadHttpRequestException { StatusCode: 413 } => new(FailureKind.Client, 413, RequestBody.TooLarge),
        BadHttpRequestException => new(FailureKind.Client, 400, "the request's body is invalid or incomplete"),
        _ => ClientLeft,
    };

    private static string? FindConnectProblem(Exception cause) => cause switch
    {
        OperationCanceledException { InnerException: TimeoutException }
            or ConnectFailedException { InnerException: OperationCanceledException } => "the connection to the task timed out",
        HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError }
            or ConnectFailedException { InnerException: SocketException } =>
            $"cannot connect to the task: {Find<SocketException>(cause)?.Message ?? "unknown error"}",
        HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } or ConnectFailedException =>
            "the TLS handshake with the task failed",
        _ => null,
    };

    private static T? Find<T>(Exception? cause) where T : Exception => cause switch
    {
        null => null,
        T found => found,
        _ => Find<T>(cause.InnerException),
    };
}
