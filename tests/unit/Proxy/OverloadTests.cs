using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Linux;
using Orchestrator.Proxy;
using Orchestrator.Proxy.Listening;
using Orchestrator.Proxy.Telemetry;
using Orchestrator.Shared.Hosting;
using static Orchestrator.Tests.Unit.Proxy.TestProxy;

namespace Orchestrator.Tests.Unit.Proxy;

/// <summary>The bounds of the proxy's memory, connections and log.</summary>
public sealed class OverloadTests
{
    [Fact]
    public void Without_memory_the_client_with_the_most_requests_loses_first_and_of_its_connections_the_idle_ones()
    {
        var (table, isShort) = (new ConnectionTable(100), false);
        var monitor = new OverloadMonitor(table, () => isShort);
        FakeTransport[] all = [Open(table, 1, 0), Open(table, 1, 1), Open(table, 2, 9), Open(table, 2, 9), Open(table, 2, 0)];
        monitor.Check(TimeSpan.Zero);
        Assert.Null(monitor.FindProblem(TimeSpan.Zero));

        isShort = true;
        monitor.Check(TimeSpan.Zero);

        Assert.Equal([false, false, true, false, true], all.Select(transport => transport.IsAborted));
        Assert.StartsWith("the proxy was short of memory", monitor.FindProblem(TimeSpan.Zero));
        Assert.Null(monitor.FindProblem(OverloadMonitor.ReportFor));
    }

    [Fact]
    public void A_table_of_busy_connections_refuses_the_next_and_that_is_a_problem()
    {
        var table = new ConnectionTable(1);
        var monitor = new OverloadMonitor(table, () => false);
        var busy = Open(table, 1, 1);

        Assert.Null(table.TryAdd(new(new FakeTransport(), table)));

        monitor.Check(TimeSpan.Zero);
        Assert.False(busy.IsAborted);
        Assert.Equal("the proxy has reached its limit of 1 connections", monitor.FindProblem(TimeSpan.Zero));
    }

    [Fact]
    public async Task A_proxy_without_memory_closes_a_slow_client_and_its_status_says_so()
    {
        await using var proxy = await StartAsync(options => options with { IsShortOfMemory = () => true });

        await proxy.SendAsync("GET / HTTP/1.1\r\nHost: sh");

        await proxy.UntilAsync(async () => (await proxy.StatusAsync()).Problems.Count > 0);
        Assert.StartsWith("the proxy was short of memory", Assert.Single((await proxy.StatusAsync()).Problems));
    }

    [Theory]
    [InlineData(256L << 20, 2_048)]
    [InlineData(8L << 30, 32_768)]
    public void The_connections_follow_the_memory_of_the_host(long hostBytes, int connections) =>
        Assert.Equal(connections, new MemoryBudget(hostBytes).MaxConnections);

    [Fact]
    public async Task The_kernel_keeps_the_connection_of_a_client_that_pauses_in_reading()
    {
        var accepted = new TaskCompletionSource<Socket>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var listener = new SharedListener(TcpListeners.Open(new IPEndPoint(IPAddress.Loopback, 0)));
        listener.Start(accepted.SetResult, TimeProvider.System, NullLogger.Instance);
        using var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

        await client.ConnectAsync(IPAddress.Loopback, listener.Port!.Value);

        using var socket = await accepted.Task.WaitAsync(TestTimeout.Default, TimeProvider.System);
        Assert.Equal((0, true), (RetryTests.UserTimeout(socket), socket.NoDelay));
    }

    [Fact]
    public void A_flood_of_events_is_counted_in_the_log_instead_of_written()
    {
        var (time, text) = (new FakeTimeProvider(), new StringWriter());
        using var provider = new ThrottledLog(new ConsoleLog(text, time), new(time));
        var (flooded, quiet) = (provider.CreateLogger("flooded"), provider.CreateLogger("quiet"));

        for (var i = 0; i < ThrottledLog.Burst + 7; i++)
            Write(flooded, "again");
        Write(quiet, "other");
        time.Advance(TimeSpan.FromMinutes(1));
        Write(flooded, "later");

        var lines = text.ToString().TrimEnd().Split('\n');
        Assert.Equal(ThrottledLog.Burst + 3, lines.Length);
        Assert.Matches("(?s)other.*7 events were left out.*later", string.Join('\n', lines[^3..]));

        static void Write(ILogger log, string line) => log.Log(LogLevel.Error, default, line, null, (state, _) => state);
    }

    private static FakeTransport Open(ConnectionTable table, byte client, int requests)
    {
        var transport = new FakeTransport { RemoteEndPoint = new IPEndPoint(new IPAddress([10, 0, 0, client]), 1) };
        var connection = table.TryAdd(new(transport, table))!.Value;
        for (var i = 0; i < requests; i++)
            connection.BeginRequest();
        return transport;
    }

    private sealed class FakeTransport : DefaultConnectionContext
    {
        internal bool IsAborted { get; private set; }

        public override void Abort(ConnectionAbortedException abortReason) => IsAborted = true;
    }
}
