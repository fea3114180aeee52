using System.Net.Sockets;
using System.Net.WebSockets;
using System.Text;

namespace Orchestrator.Tests.Integration.Cli;

/// <summary>Links between containers, by the stock client and by ours; and other ways to the same daemon.</summary>
public sealed class LinkTests : IAsyncLifetime
{
    private OrchHost host = null!;

    public async ValueTask InitializeAsync()
    {
        StockClient.Require();
        host = await CliHost.StartAsync();
    }

    public ValueTask DisposeAsync() => host?.DisposeAsync() ?? ValueTask.CompletedTask;

    [Theory]
    [InlineData("docker")]
    [InlineData("orch")]
    public async Task A_linked_container_is_found_by_its_alias(string client)
    {
        async Task<string> Do(params string[] words) => (await host.ClientAsync(client, null, words)).Succeeded().Output;

        await Do("run", "-d", "--init", "--name", "db", "-e", "KEY=7", "--expose", "99", "busybox", "sleep", "1000");
        await Do("run", "-d", "--init", "--name", "web", "--link", "db:store", "busybox", "sleep", "1000");
        var address = (await Do("inspect", "-f", "{{.NetworkSettings.IPAddress}}", "db")).Trim();
        Assert.Equal($"tcp://{address}:99 7\n", await Do("exec", "web", "sh", "-c", "echo $STORE_PORT_99_TCP $STORE_ENV_KEY"));
        await Do("exec", "web", "ping", "-c", "1", "store");
        Assert.Contains("web/store", await Do("ps", "--no-trunc", "--format", "{{.Names}}"), StringComparison.Ordinal);
        await Do("rm", "--link", "/web/store");
        Assert.DoesNotContain("store", await Do("exec", "web", "cat", "/etc/hosts"), StringComparison.Ordinal);

        await Do("network", "create", "--subnet", "10.82.0.0/24", "--subnet", "10.83.0.0/24", "--aux-address", "router=10.82.0.2", "lan");
        await Do("network", "connect", "--link-local-ip", "169.254.7.7", "lan", "db");
        Assert.Contains("169.254.7.7/16", await Do("exec", "db", "ip", "addr"), StringComparison.Ordinal);
        // The stock client sends the subnets in any order, so the address can be from either.
        var onLan = (await Do("inspect", "-f", "{{.NetworkSettings.Networks.lan.IPAddress}}", "db")).Trim();
        Assert.Contains(onLan, (string[])["10.82.0.3", "10.83.0.2"]);
        Assert.Contains($"Address: {onLan}\n",
            await Do("run", "--rm", "--network", "lan", "--link", "db:store", "busybox", "nslookup", "store"), StringComparison.Ordinal);
        Assert.NotEqual(
            0, (await host.ClientAsync(client, null, "run", "--rm", "--network", "lan", "busybox", "nslookup", "store")).ExitCode);
        await Do("run", "--rm", "--network", "lan", "--ip", "10.83.0.9", "busybox", "ping", "-c", "1", "db");
        await Do("rm", "-f", "web", "db");
        await Do("network", "rm", "lan");
    }

    [Fact]
    public async Task A_daemon_is_reached_through_ssh()
    {
        // In place of another host: a program that runs the remote command here.
        var folder = Directory.CreateDirectory(Path.Combine(host.Root, "bin")).FullName;
        // Not written by this process: another test's child would inherit the descriptor, and the file would be busy.
        (await Shell.RunAsync(
            "tee", [Path.Combine(folder, "ssh")], "#!/bin/sh\nfor word; do command=$word; done\nexec sh -c \"$command\"\n")).Succeeded();
        File.SetUnixFileMode(Path.Combine(folder, "ssh"), (UnixFileMode)0b111_101_101);
        File.CreateSymbolicLink(Path.Combine(folder, "orch"), OrchBinary.Path);
        var environment = new Dictionary<string, string>
        {
            ["PATH"] = $"{folder}:{Environment.GetEnvironmentVariable("PATH")}", ["DOCKER_HOST"] = "", ["ORCH_HOST"] = "",
        };
        Task<ShellResult> Through(params string[] words) =>
            Shell.RunAsync(OrchBinary.Client, ["-H", $"ssh://box{host.Socket}", .. words], "typed\n", environment);

        Assert.Contains("busybox", (await Through("images")).Succeeded().Output, StringComparison.Ordinal);
        Assert.Equal("typed\n", (await Through("run", "--rm", "-i", "busybox", "cat")).Succeeded().Output);
    }

    [Fact]
    public async Task A_web_socket_is_attached_to_a_container_s_stdio()
    {
        (await host.DockerAsync("run", "-d", "-i", "--name", "talk", "busybox", "sh", "-c", "read l; echo got $l; echo over >&2"))
            .Succeeded();
        using var invoker = new HttpMessageInvoker(new SocketsHttpHandler
        {
            ConnectCallback = async (_, stop) =>
            {
                var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
                await socket.ConnectAsync(new UnixDomainSocketEndPoint(host.Socket), stop);
                return new NetworkStream(socket, ownsSocket: true);
            },
        });
        using var client = new ClientWebSocket();
        await client.ConnectAsync(
            new Uri("ws://orch/v1.50/containers/talk/attach/ws?stream=1&stdin=1&stdout=1&stderr=1"), invoker, CancellationToken.None);
        await client.SendAsync("line\n"u8.ToArray(), WebSocketMessageType.Text, endOfMessage: true, CancellationToken.None);
        var (heard, buffer) = (new StringBuilder(), new byte[1024]);
        while (await client.ReceiveAsync(buffer, CancellationToken.None) is { MessageType: not WebSocketMessageType.Close } message)
            heard.Append(Encoding.ASCII.GetString(buffer, 0, message.Count));
        // Two pipes: either may be read first.
        Assert.Equal(["got line", "over"], heard.ToString().TrimEnd().Split('\n').Order(StringComparer.Ordinal));
        (await host.DockerAsync("rm", "-f", "talk")).Succeeded();
    }
}
