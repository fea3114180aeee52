using System.Globalization;
using System.Text;

namespace Orchestrator.Cli.Client;

/// <summary>
/// A small HTTP/1.1 client for short calls. It sends a request and reads the whole response, blocking the caller's thread. The framework's
/// client and the asynchronous sockets each take longer to load than the daemon takes to respond.
/// </summary>
/// <param name="dial">Opens a connection. Its exceptions reach the caller unchanged.</param>
internal sealed class BlockingHttpClient(Func<CancellationToken, DaemonConnection> dial) : IDisposable
{
    private DaemonConnection? idle;

    public void Dispose() => Interlocked.Exchange(ref idle, null)?.Dispose();

    /// <summary>
    /// Sends a request and reads its response. Parallel calls use separate connections, and one connection is kept for the next call.
    /// </summary>
    /// <param name="more">Additional header lines, each ending in CR LF.</param>
    /// <exception cref="IOException">The connection broke, or the response is not valid HTTP.</exception>
    internal BufferedResponse Send(HttpMethod method, string path, byte[]? body, CancellationToken stop, string more = "")
    {
        stop.ThrowIfCancellationRequested();
        var connection = Take() ?? dial(stop);
        var response = connection.Exchange(
            c =>
            {
                c.Stream.Write(Request(method, path, body, more));
                return new HttpResponseReader(c.Stream).Read(hasBody: method != HttpMethod.Head);
            },
            stop);
        if (!response.KeepAlive || Interlocked.CompareExchange(ref idle, connection, null) is not null)
            connection.Dispose();
        return response;
    }

    private DaemonConnection? Take()
    {
        if (Interlocked.Exchange(ref idle, null) is not { } connection)
            return null;
        if (!connection.HasEnded)
            return connection;
        connection.Dispose();
        return null;
    }

    internal static byte[] Request(HttpMethod method, string path, byte[]? body, string more = "", string type = "application/json")
    {
        var length = body is { Length: > 0 }
            ? $"Content-Type: {type}\r\nContent-Length: {body.Length}\r\n"
            : method == HttpMethod.Get || method == HttpMethod.Head ? "" : "Content-Length: 0\r\n";
        var head = string.Create(
            CultureInfo.InvariantCulture, $"{method.Method} {Target(path)} HTTP/1.1\r\nHost: orch\r\n{more}{length}\r\n");
        return [.. Encoding.ASCII.GetBytes(head), .. body ?? []];
    }

    /// <summary>Escapes characters that are not allowed in a request line. A space or a line break would end the target there.</summary>
    private static string Target(string path)
    {
        var safe = true;
        foreach (var c in path)
            safe &= c is > ' ' and < '\x7f';
        if (safe)
            return path;
        var escaped = new StringBuilder(path.Length + 8);
        foreach (var one in Encoding.UTF8.GetBytes(path))
        {
            if (one is > (byte)' ' and < 0x7f)
                escaped.Append((char)one);
            else
                escaped.Append(CultureInfo.InvariantCulture, $"%{one:X2}");
        }
        return escaped.ToString();
    }
}

/// <summary>A complete response. After it, the connection can be used again if <paramref name="KeepAlive"/> is true.</summary>
internal readonly record struct BufferedResponse(int Status, string Reason, byte[] Body, bool KeepAlive, string? Server = null);
