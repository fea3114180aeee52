using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Orchestrator.Daemon;

/// <summary>The limits of every server of the Engine API.</summary>
internal static class ApiLimits
{
    /// <summary>Bytes of a request before its body.</summary>
    private const int MaxHeadBytes = 1 << 20;

    internal static void Apply(KestrelServerOptions server)
    {
        // No limits: archives can be large and logs slow. The body of a client that is not admitted is never read.
        server.Limits.MaxRequestBodySize = null;
        server.Limits.MinRequestBodyDataRate = null;
        server.Limits.MinResponseDataRate = null;
        // As in Docker: a build's arguments are in the query, and its credentials for every registry in a header.
        server.Limits.MaxRequestLineSize = MaxHeadBytes;
        server.Limits.MaxRequestHeadersTotalSize = MaxHeadBytes;
    }
}
