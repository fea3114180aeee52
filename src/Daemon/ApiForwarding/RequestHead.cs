using System.Text;
using Microsoft.AspNetCore.Http;

namespace Orchestrator.Daemon.ApiForwarding;

/// <summary>Writes the head of a request that is forwarded to a node. The body follows unchanged.</summary>
internal static class RequestHead
{
    /// <summary>
    /// Headers of the client's connection, which are not forwarded. The node closes its connection after the response, which marks the
    /// response's end.
    /// </summary>
    private static readonly string[] HopByHopHeaders = ["Connection", "Keep-Alive", "Proxy-Connection", "Proxy-Authorization", "Host"];

    internal static byte[] Build(HttpRequest request, string path)
    {
        var head = new StringBuilder($"{request.Method} {path}{request.QueryString.Value} HTTP/1.1\r\nHost: orch\r\nConnection: close\r\n");
        foreach (var (name, values) in request.Headers)
        {
            if (name.StartsWith(':') || HopByHopHeaders.Contains(name, StringComparer.OrdinalIgnoreCase))
                continue;
            foreach (var value in values)
                head.Append($"{name}: {value}\r\n");
        }

        return Encoding.UTF8.GetBytes(head.Append("\r\n").ToString());
    }
}
