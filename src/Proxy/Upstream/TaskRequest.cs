using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Proxy.Upstream;

/// <summary>The head of a request to a task.</summary>
/// <param name="Route">It has the port, the protocol and the timeout.</param>
/// <param name="Path">Like the query, it has only characters that a request line may have.</param>
/// <param name="Headers">Names are tokens, and values have no line break. Those of the connection are not sent.</param>
internal sealed record TaskRequest(HttpRoute Route, string Method, string Path, string Query, IHeaderDictionary Headers)
{
    internal bool HasBody { get; init; }

    /// <summary>The protocols to which the connection may switch; null if it may not.</summary>
    internal string? Upgrade { get; init; }

    /// <summary>RFC 9110, section 9.2.2.</summary>
    internal bool IsIdempotent => Method is "GET" or "HEAD" or "OPTIONS" or "PUT" or "DELETE" or "TRACE";

    /// <summary>NTLM and Negotiate log the connection in, and not the request (RFC 4559, section 6).</summary>
    internal bool LogsConnectionIn => Headers.Authorization is { Count: > 0 } sent && sent.Any(value =>
        value!.StartsWith("NTLM", StringComparison.OrdinalIgnoreCase) || value.StartsWith("Negotiate", StringComparison.OrdinalIgnoreCase));

    internal bool IsGrpc =>
        Headers.ContentType.ToString() is var type && type.StartsWith("application/grpc", StringComparison.OrdinalIgnoreCase)
        && !type.Contains("grpc-web", StringComparison.OrdinalIgnoreCase);

    /// <summary>The name in a TLS handshake with the task.</summary>
    internal string ServerName => RequestHandler.NormalizeHost(Headers.Host.ToString());
}
