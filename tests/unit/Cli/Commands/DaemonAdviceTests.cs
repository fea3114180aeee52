using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Cli.Client;
using Orchestrator.Linux;

namespace Orchestrator.Tests.Unit.Cli.Commands;

public sealed class DaemonAdviceTests : IDisposable
{
    private readonly string root = Directory.CreateTempSubdirectory("orch-advice-").FullName;

    private string Socket => Path.Combine(root, "orch.sock");

    public void Dispose() => Directory.Delete(root, recursive: true);

    [Fact]
    public void A_host_with_the_unit_is_advised_to_start_it()
    {
        var error = new SocketException((int)SocketError.AddressNotAvailable);
        var address = new EngineAddress(EngineAddress.DefaultPath, "default");
        Write("lib/systemd/system/orch.service", "");
        Assert.Contains("sudo orch daemon", DaemonAdvice.Describe(address, error, root), StringComparison.Ordinal);
        Directory.CreateDirectory(Path.Combine(root, "run/systemd/system"));
        Assert.Contains("sudo systemctl start orch", DaemonAdvice.Describe(address, error, root), StringComparison.Ordinal);
        Assert.Contains("sudo orch daemon", DaemonAdvice.Describe(new(Socket, "-H"), error, root), StringComparison.Ordinal);
    }

    [Fact]
    public void A_refusal_names_the_sockets_group()
    {
        Write("orch.sock", "");
        Write("etc/group", $"other:x:99999:\ndocker:x:{FileOps.Status(Socket)!.Value.Gid}:ann\n");
        var error = new SocketException((int)SocketError.AccessDenied);
        Assert.EndsWith(
            "group \"docker\" and log in again: sudo usermod -aG docker $USER", DaemonAdvice.Describe(new(Socket, "-H"), error, root),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_first_command_waits_for_a_daemon_that_is_starting()
    {
        await using var engine = (await FakeEngine.StartAsync()).On("POST /swarm/join", "").On("GET /info", "{}");
        var join = Run.OrchAsync(["-H", Socket, "swarm", "join", "192.0.2.1"]);
        await Task.Delay(TimeSpan.FromMilliseconds(300), TimeProvider.System, TestContext.Current.CancellationToken);
        File.CreateSymbolicLink(Socket, engine.Socket);
        Assert.Equal("This node joined a swarm as a worker.\n", (await join).Out);
    }

    [Fact]
    public async Task The_wait_for_a_daemon_ends()
    {
        var time = new FakeTimeProvider { AutoAdvanceAmount = TimeSpan.FromMinutes(1) };
        var ran = await Run.OrchAsync(time, ["-H", Socket, "swarm", "init"]);
        Assert.Equal(1, ran.Code);
        Assert.StartsWith("Cannot connect to the orch daemon", ran.Error, StringComparison.Ordinal);
    }

    private void Write(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(root, path))!);
        File.WriteAllText(Path.Combine(root, path), text);
    }
}
