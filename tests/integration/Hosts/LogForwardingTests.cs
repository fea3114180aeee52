using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Tests.Integration.Hosts;

/// <summary>The receivers are sockets of the tests' own, on the loopback.</summary>
public sealed class LogForwardingTests
{
    [Fact]
    public async Task Lines_reach_a_syslog_server_once_and_in_order_across_outages_of_server_and_daemon()
    {
        await using var world = await HostWorld.StartAsync();
        var port = FreePorts.Next();
        // Nobody listens yet: the container runs all the same.
        var id = await world.RunAsync(HostWorld.Script(
            "i=0; while [ $i -lt 3000 ]; do i=$((i+1)); echo line $i; [ $((i%100)) = 0 ] && sleep 0.1; done; echo wrong >&2",
            Log("syslog", ("syslog-address", $"tcp://127.0.0.1:{port}"), ("tag", "{{.Name}}"), ("syslog-format", "rfc5424"))));
        await world.UntilOutputAsync(id, "line 300\n");
        await Shell.EventuallyAsync("a warning", () => Task.FromResult(world.Output),
            logged => logged.Contains($"cannot be sent to tcp://127.0.0.1:{port}", StringComparison.Ordinal));
        var name = world.Containers.Inspect(id).Name[1..];

        using var server = new SyslogServer(port);
        await server.UntilAsync(300);
        await world.StopDaemonAsync();
        await Task.Delay(TimeSpan.FromMilliseconds(300), TimeProvider.System);
        await world.StartDaemonAsync();
        await server.UntilAsync(3001);

        Assert.Equal(Enumerable.Range(1, 3000).Select(i => $"line {i}"),
            server.Lines.Where(l => l.StartsWith("<30>1 ", StringComparison.Ordinal)).Select(l => l.Split($" {name} - ")[1]));
        Assert.EndsWith($" {name} - wrong", Assert.Single(server.Lines, l => l.StartsWith("<27>1 ", StringComparison.Ordinal)),
            StringComparison.Ordinal);
        Assert.Equal(0, (await world.EndAsync(id)).ExitCode);
        Assert.Equal("wrong\n", await world.OutputAsync(id, "stderr")); // the local copy
    }

    [Fact]
    public async Task A_container_that_is_removed_when_it_ends_has_all_its_lines_sent()
    {
        await using var world = await HostWorld.StartAsync();
        using var server = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var address = $"udp://127.0.0.1:{((IPEndPoint)server.Client.LocalEndPoint!).Port}";
        var request = HostWorld.Script("echo one; echo two",
            Log("gelf", ("gelf-address", address), ("gelf-compression-type", "none"), ("labels", "tier")) with { AutoRemove = true });
        await world.RunAsync(request with { Labels = new Dictionary<string, string> { ["tier"] = "front" } });
        foreach (var text in (string[])["one", "two"])
        {
            var message = await server.ReceiveAsync(HostWorld.Soon);
            using var json = JsonDocument.Parse(message.Buffer);
            Assert.Equal((text, "front", HostWorld.Image), (Text(json, "short_message"), Text(json, "_tier"), Text(json, "_image_name")));
        }
    }

    [Fact]
    public async Task A_socket_of_the_host_takes_lines_and_a_missing_one_is_named_at_the_start()
    {
        await using var world = await HostWorld.StartAsync();
        using var folder = new ScratchFolder();
        var path = Path.Combine(folder.Path, "log");
        var missing = await world.Containers.CreateAsync(
            HostWorld.Script("true", Log("syslog", ("syslog-address", $"unixgram://{path}"))), null, HostWorld.Soon);
        var failure = await Assert.ThrowsAsync<ContainerStartException>(() => world.Containers.StartAsync(missing.Id, HostWorld.Soon));
        Assert.Equal($"failed to initialize logging driver: no syslog daemon listens on this host: there is no {path}", failure.Message);

        using var server = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        server.Bind(new UnixDomainSocketEndPoint(path));
        // The other kind of socket is found, too. No reader may have the lines here.
        var id = await world.RunAsync(
            HostWorld.Script("echo hello", Log("syslog", ("syslog-address", $"unix://{path}"), ("cache-disabled", "true"))));
        var buffer = new byte[1000];
        var count = await server.ReceiveAsync(buffer, HostWorld.Soon);
        Assert.EndsWith(
            $" {id[..12]}[{Environment.ProcessId}]: hello\n", Encoding.UTF8.GetString(buffer, 0, count), StringComparison.Ordinal);
        Assert.Throws<LogsNotKeptException>(() => world.Containers.ReadLogsAsync(id, new(), HostWorld.Soon));
    }

    private static string? Text(JsonDocument json, string name) => json.RootElement.GetProperty(name).GetString();

    private static HostConfig Log(string type, params (string Name, string Value)[] options) =>
        new()
        {
            LogConfig = new LogConfig { Type = type, Config = options.ToDictionary(o => o.Name, o => o.Value, StringComparer.Ordinal) },
        };

    /// <summary>Keeps the lines of all connections in the order in which they come.</summary>
    private sealed class SyslogServer : IDisposable
    {
        private readonly TcpListener listener;
        private readonly List<string> lines = [];

        internal SyslogServer(int port)
        {
            listener = new TcpListener(IPAddress.Loopback, port);
            listener.Start();
            _ = AcceptAsync();
        }

        internal IReadOnlyList<string> Lines
        {
            get
            {
                lock (lines)
                    return [.. lines];
            }
        }

        internal Task UntilAsync(int count) =>
            Shell.EventuallyAsync($"{count} lines", () => Task.FromResult(Lines.Count), n => n >= count);

        public void Dispose() => listener.Dispose();

        private async Task AcceptAsync()
        {
            try
            {
                while (true)
                {
                    using var reader = new StreamReader((await listener.AcceptTcpClientAsync()).GetStream());
                    while (await reader.ReadLineAsync() is { } line)
                    {
                        lock (lines)
                            lines.Add(line);
                    }
                }
            }
            catch (Exception e) when (e is SocketException or ObjectDisposedException)
            {
                // The test is over.
            }
        }
    }
}
