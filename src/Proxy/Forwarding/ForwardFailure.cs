using System.Net.Sockets;
using Microsoft.AspNetCore.Http;
using Yarp.ReverseProxy.Forwarder;

namespace Orchestrator.Proxy.Forwarding;

internal enum FailureKind
{
    /// <summary>The client left, or sent something invalid.</summary>
    Client,

    /// <summary>There was no connection to the task.</summary>
    Unreachable,

    /// <summary>The task had closed the connection before the request arrived, or has refused its stream.</summary>
    Stale,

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

    /// <summary>Null: the client has its response, and only the rest of an upload or the end of a WebSocket was cut.</summary>
    internal static ForwardFailure? Classify(ForwarderError error, Exception? cause) => error switch
    {
        // If an upload fails before the response is complete, the forwarder reports both exceptions.
        ForwarderError.RequestBodyClient or ForwarderError.RequestBodyDestination or ForwarderError.RequestBodyCanceled
            when cause is not AggregateException => null,
        ForwarderError.Request or ForwarderError.RequestTimedOut when FindConnectProblem(cause) is { } problem =>
            new(FailureKind.Unreachable, 502, problem),
        ForwarderError.Request or ForwarderError.RequestBodyDestination when Find<StaleConnectionException>(cause) is { } stale =>
            new(FailureKind.Stale, 502, stale.Message),
        ForwarderError.Request when IsRefusedStream(cause) => new(FailureKind.Stale, 502, "the task refused the request's HTTP/2 stream"),
        ForwarderError.RequestTimedOut => new(FailureKind.Broken, 504, "the task did not respond in time"),
        ForwarderError.RequestBodyDestination when Find<OperationCanceledException>(cause) is not null =>
            new(FailureKind.Broken, 504, "the task did not read the request in time"),
        ForwarderError.Request when cause is HttpRequestException
        {
            HttpRequestError: HttpRequestError.InvalidResponse or HttpRequestError.ConfigurationLimitExceeded
            or HttpRequestError.VersionNegotiationError,
        } => new(FailureKind.Broken, 502, "the task's response is not valid HTTP of the route's protocol"),
        ForwarderError.Request or ForwarderError.RequestBodyDestination
            when Find<SocketException>(cause)?.SocketErrorCode is SocketError.TimedOut or SocketError.HostUnreachable =>
            new(FailureKind.Dropped, 504, "the task's host has stopped responding"),
        ForwarderError.Request or ForwarderError.RequestBodyDestination =>
            new(FailureKind.Dropped, 502, "the task closed the connection without a response"),
        ForwarderError.ResponseHeaders or ForwarderError.UpgradeResponseClient =>
            new(FailureKind.Broken, 502, "the headers of the task's response are invalid"),
        ForwarderError.ResponseBodyDestination when cause is OperationCanceledException =>
            new(FailureKind.Broken, 504, "the task stalled within its response"),
        ForwarderError.ResponseBodyDestination => new(FailureKind.Broken, 502, "the task broke off its response"),
        ForwarderError.RequestCreation => new(FailureKind.Client, 400, "the request cannot be forwarded"),
        ForwarderError.RequestBodyClient => Find<BadHttpRequestException>(cause)?.StatusCode switch
        {
            413 => new(FailureKind.Client, 413, RequestBody.TooLarge),
            408 => new(FailureKind.Client, 408, "the request's body arrived too slowly"),
            _ => new(FailureKind.Client, 400, "the request's body is invalid or incomplete"),
        },
        ForwarderError.RequestCanceled or ForwarderError.RequestBodyCanceled or ForwarderError.ResponseBodyCanceled
            or ForwarderError.ResponseBodyClient => ClientLeft,
        _ => null,
    };

    /// <summary>
    /// <see cref="SocketsHttpHandler"/> repeats a request that the task has declared unprocessed, by GOAWAY or REFUSED_STREAM (RFC 9113,
    /// section 8.7). The forwarder then refuses to send the body a second time.
    /// </summary>
    private static bool IsRefusedStream(Exception? cause) =>
        Find<InvalidOperationException>(cause)?.Message == "Stream was already consumed.";

    private static string? FindConnectProblem(Exception? cause) => cause switch
    {
        OperationCanceledException { InnerException: TimeoutException } => "the connection to the task timed out",
        HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } => "the TLS handshake with the task failed",
        HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError } =>
            $"cannot connect to the task: {Find<SocketException>(cause)?.Message ?? "unknown error"}",
        _ => null,
    };

    private static T? Find<T>(Exception? cause) where T : Exception => cause switch
    {
        null => null,
        T found => found,
        AggregateException several => several.InnerExceptions.Select(Find<T>).FirstOrDefault(found => found is not null),
        _ => Find<T>(cause.InnerException),
    };
}
