using System.Net.Sockets;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Client;

/// <summary>A hijacked connection, which no longer speaks HTTP. After attach and exec it carries a program's stdio.</summary>
internal sealed class UpgradedConnection : IAsyncDisposable
{
    private readonly DaemonConnection connection;

    private UpgradedConnection(DaemonConnection connection, Stream stream)
    {
        this.connection = connection;
        Stream = stream;
    }

    internal Stream Stream { get; }

    /// <summary>Ends the program's input and keeps reading its output.</summary>
    internal void CloseInput()
    {
        try
        {
            connection.CloseInput();
        }
        catch (Exception gone) when (gone is SocketException or IOException)
        {
            // The program has already ended, and the daemon has closed the connection.
        }
    }

    /// <summary>Whether a failed read means the normal end of the output: the program ended before it had read all its input.</summary>
    internal bool IsEnd(IOException failure) => connection.IsEnd(failure);

    /// <summary>Makes all reads and writes in progress fail.</summary>
    internal void Abort() => connection.Abort();

    public ValueTask DisposeAsync() => Stream.DisposeAsync();

    /// <summary>Sends the request over a new connection and waits for the response's header.</summary>
    /// <param name="more">Additional header lines, each ending in CR LF.</param>
    /// <returns>The connection, or the daemon's response if it refused.</returns>
    internal static (UpgradedConnection? Connection, BufferedResponse Refusal) Open(
        DaemonConnection connection, string path, byte[] body, CancellationToken stop, string more = "") =>
        connection.Exchange<(UpgradedConnection?, BufferedResponse)>(
            c =>
            {
                c.Stream.Write(BlockingHttpClient.Request(HttpMethod.Post, path, body, more + "Connection: Upgrade\r\nUpgrade: tcp\r\n"));
                var reader = new HttpResponseReader(c.Stream);
                var response = reader.Read(hasBody: true);
                if (response.Status == 101)
                    return (new(c, reader.Rest.IsEmpty ? c.Stream : new PrefixedStream(reader.Rest.ToArray(), c.Stream)), response);
                c.Dispose();
                return (null, response);
            },
            stop);
}
