using System.Buffers;
using System.Diagnostics;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Orchestrator.Shared.Streams;
using Orchestrator.Tests.Bench.Cluster;

namespace Orchestrator.Tests.Bench.Proxy;

/// <summary>The traffic of each connection: it sends a burst of messages, and waits for their echo.</summary>
/// <param name="Burst">Each message is a TLS record of its own. A burst arrives together, as the backlog of a publisher does.</param>
internal sealed record EchoShape(string Name, int MessageBytes, int Burst, int Connections);

/// <summary>An echo server on loopback, and the TLS clients that reach it through a proxy.</summary>
internal sealed class EchoLoad : IAsyncDisposable
{
    private readonly Socket listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    private readonly CancellationTokenSource stopping = new();
    private readonly BenchCertificates certificates;
    private readonly Task serving;

    internal EchoLoad(int port, BenchCertificates certificates)
    {
        this.certificates = certificates;
        listener.Bind(new IPEndPoint(IPAddress.Loopback, port));
        listener.Listen();
        serving = AcceptAsync();
    }

    /// <summary>The messages a second, and the proxy's microseconds of CPU for one. The handshakes are not measured.</summary>
    internal async Task<(double Rate, double Cpu)> MeasureAsync(int port, EchoShape shape, int seconds, Func<double> readCpuSeconds)
    {
        var clients = await Task.WhenAll(Enumerable.Range(0, shape.Connections).Select(_ => ConnectAsync(port)));
        var (began, cpu) = (Stopwatch.GetTimestamp(), readCpuSeconds());
        var end = began + (seconds * Stopwatch.Frequency);
        var messages = (await Task.WhenAll(clients.Select(client => ExchangeAsync(client, shape, end)))).Sum();
        var result = (messages / Stopwatch.GetElapsedTime(began).TotalSeconds, (readCpuSeconds() - cpu) * 1e6 / messages);
        foreach (var client in clients)
            await client.DisposeAsync();
        return result;
    }

    public async ValueTask DisposeAsync()
    {
        await stopping.CancelAsync();
        await serving;
        listener.Dispose();
        stopping.Dispose();
    }

    private static async Task<long> ExchangeAsync(SslStream client, EchoShape shape, long end)
    {
        var (message, echo, count) = (new byte[shape.MessageBytes], new byte[shape.MessageBytes * shape.Burst], 0L);
        for (; Stopwatch.GetTimestamp() < end; count += shape.Burst)
        {
            for (var i = 0; i < shape.Burst; i++)
                await client.WriteAsync(message);
            await client.FlushAsync();
            await client.ReadExactlyAsync(echo);
        }

        return count;
    }

    private static async Task EchoAsync(Socket socket)
    {
        using var _ = socket;
        var buffer = new byte[128 << 10];
        while (await socket.ReceiveAsync(buffer.AsMemory()) is > 0 and var count)
            await socket.SendAsync(buffer.AsMemory(0, count));
    }

    private async Task AcceptAsync()
    {
        var sessions = new List<Task>();
        try
        {
            while (true)
                sessions.Add(EchoAsync(await listener.AcceptAsync(stopping.Token)));
        }
        catch (OperationCanceledException)
        {
            // The proxies have been killed, which may have reset their connections.
            await Task.WhenAll(sessions).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<SslStream> ConnectAsync(int port)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(IPAddress.Loopback, port);
        var tls = new SslStream(new BatchingStream(socket));
        await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = "localhost",
            RemoteCertificateValidationCallback = (_, certificate, _, _) => certificates.Trusts(certificate as X509Certificate2),
        });
        return tls;
    }

    /// <summary>Sends its writes together, at the flush.</summary>
    private sealed class BatchingStream(Socket socket) : AsyncForwardStream
    {
        private readonly ArrayBufferWriter<byte> unsent = new();

        public override bool CanRead => true;

        public override bool CanWrite => true;

        /// <summary>TLS begins with an empty read, for which a socket would make a system call.</summary>
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            buffer.IsEmpty ? new(0) : socket.ReceiveAsync(buffer, cancellationToken);

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            unsent.Write(buffer.Span);
            return ValueTask.CompletedTask;
        }

        public override async Task FlushAsync(CancellationToken cancellationToken)
        {
            await socket.SendAsync(unsent.WrittenMemory, cancellationToken);
            unsent.ResetWrittenCount();
        }

        protected override void Dispose(bool disposing)
        {
            socket.Dispose();
            base.Dispose(disposing);
        }
    }
}
