using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Threading.Channels;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;

namespace Orchestrator.Tests.Bench.Rpc;

/// <summary>
/// 256 bytes there and back between two members by mutual TLS, as the cluster port answers: single calls, and messages in streams that stay
/// open. Client and server share this process, so that a figure is the cost of both ends. To compare two versions, run their builds in
/// turn.
/// </summary>
internal static class RpcBench
{
    private static readonly TimeSpan Warm = TimeSpan.FromSeconds(1);

    private static readonly RpcMethod<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> Echo =
        new(RpcKind.Unary, "bench.Rpc", "Echo", BytesCodec.Instance, BytesCodec.Instance);

    private static readonly RpcMethod<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> Talk = Echo with { Kind = RpcKind.Duplex, Name = "Talk" };

    internal static async Task<int> RunAsync(string[] arguments)
    {
        var length = TimeSpan.FromSeconds(arguments.Length > 0 ? double.Parse(arguments[0], CultureInfo.InvariantCulture) : 5);
        var authority = CertificateAuthority.Create(TimeProvider.System.GetUtcNow());
        var server = new RpcServer(TimeProvider.System, NullLogger.Instance)
            .MapUnary(Echo, RpcAccess.Node, static (request, _) => Task.FromResult(request))
            .MapDuplex(Talk, RpcAccess.Node, static (requests, _) => requests);
        var address = new IPEndPoint(IPAddress.Loopback, FreePort());
        await using var host = await HttpHost.StartInlineAsync(
            options =>
            {
                RpcKestrel.Configure(options);
                options.Listen(
                    address, endpoint => MutualTls.Server(endpoint, new(Node(authority, "m1")), TimeProvider.System, NullLogger.Instance));
            },
            async http => await server.TryHandleAsync(http),
            NullLoggerFactory.Instance,
            CancellationToken.None);
        using (var channel = new RpcChannel(new()
        {
            Connect = MutualTls.Client(
                RpcConnects.Tcp(address), new(Node(authority, "m2")), TimeProvider.System, PeerExpectation.AnyManager),
        }))
        {
            var message = RandomNumberGenerator.GetBytes(256);
            foreach (var callers in (int[])[1, 64])
                await MeasureAsync("calls", callers, length, goesOn => CallAsync(channel, message, goesOn));
            foreach (var callers in (int[])[1, 64])
                await MeasureAsync("messages in streams", callers, length, goesOn => TalkAsync(channel, message, goesOn));
        }

        using var now = new CancellationTokenSource(TimeSpan.Zero);
        await host.StopAsync(now.Token);
        return 0;
    }

    private static async Task<int> CallAsync(RpcChannel channel, byte[] message, Func<bool> goesOn)
    {
        var count = 0;
        for (; goesOn(); count++)
            Check(await channel.CallAsync(Echo, message), message);
        return count;
    }

    private static async Task<int> TalkAsync(RpcChannel channel, byte[] message, Func<bool> goesOn)
    {
        var requests = Channel.CreateUnbounded<ReadOnlyMemory<byte>>();
        requests.Writer.TryWrite(message);
        var count = 0;
        await foreach (var response in channel.DuplexAsync(Talk, requests.Reader.ReadAllAsync()))
        {
            Check(response, message);
            count++;
            if (goesOn())
                requests.Writer.TryWrite(message);
            else
                requests.Writer.TryComplete();
        }

        return count;
    }

    private static void Check(ReadOnlyMemory<byte> response, byte[] message)
    {
        if (!response.Span.SequenceEqual(message))
            throw new InvalidDataException("what came back is not what was sent");
    }

    private static async Task MeasureAsync(string what, int callers, TimeSpan length, Func<Func<bool>, Task<int>> run)
    {
        await RunAsync(callers, Warm, run);
        var (cpu, allocated, began) = (Environment.CpuUsage.TotalTime, GC.GetTotalAllocatedBytes(), Stopwatch.GetTimestamp());
        var count = await RunAsync(callers, length, run);
        var (spent, bytes, seconds) = (Environment.CpuUsage.TotalTime - cpu, GC.GetTotalAllocatedBytes() - allocated,
            Stopwatch.GetElapsedTime(began).TotalSeconds);
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{callers,2} callers, {what,-19} {count / seconds,7:F0}/s; one costs {spent.TotalMicroseconds / count:F1} us of CPU and {bytes / count} bytes"));
    }

    private static async Task<int> RunAsync(int callers, TimeSpan length, Func<Func<bool>, Task<int>> run)
    {
        var began = Stopwatch.GetTimestamp();
        var counts = await Task.WhenAll(
            Enumerable.Range(0, callers).Select(_ => Task.Run(() => run(() => Stopwatch.GetElapsedTime(began) < length))));
        return counts.Sum();
    }

    private static NodeCredentials Node(CertificateAuthority authority, string name)
    {
        var now = TimeProvider.System.GetUtcNow();
        using var request = SigningRequest.Create();
        using var certificate = authority.Issue(request.Der, new(new(name), NodeRole.Manager, "bench"), now, TimeSpan.FromDays(1));
        return NodeCredentials.Take(certificate.ExportCertificatePem(), authority.CertificatePem, request.Key, now);
    }

    private static int FreePort()
    {
        using var probe = new TcpListener(IPAddress.Loopback, 0);
        probe.Start();
        return ((IPEndPoint)probe.LocalEndpoint).Port;
    }
}
