using System.Globalization;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Network;

/// <summary>A swarm of two daemons, of orch or of Docker, whose namespaces are joined by one link. The first is the manager.</summary>
internal sealed class HostPair(PeerDaemon first, PeerDaemon second) : IAsyncDisposable
{
    internal static readonly string[] Addresses = ["198.51.100.1", "198.51.100.2"];

    internal PeerDaemon First => first;

    internal PeerDaemon Second => second;

    /// <param name="daemon">The command of both daemons.</param>
    internal static async Task<HostPair> StartAsync(string name, string daemon)
    {
        var pair = new HostPair(PeerDaemon.Start($"{name}1", daemon), PeerDaemon.Start($"{name}2", daemon));
        try
        {
            await pair.JoinAsync();
            return pair;
        }
        catch
        {
            await pair.DisposeAsync();
            throw;
        }
    }

    /// <summary>Runs orch's client, which serves both daemons.</summary>
    internal static Task<string> RunAsync(PeerDaemon host, string command) => host.RunClientAsync(OrchBinary.Path, command.Split(' '));

    /// <summary>Creates a network with a container on the first host, and a service of one task on the second.</summary>
    /// <returns>The path to the task's own address, and the service's virtual address.</returns>
    internal async Task<(NetworkPath Path, string VirtualAddress)> CreatePathAsync(string network, string title, string options = "")
    {
        await RunAsync(first, $"network create --driver overlay --attachable {options}{network}");
        await RunAsync(first, $"service create --detach --no-resolve-image --name {network}-server --network {network} "
            + "--constraint node.role==worker --stop-signal SIGKILL busybox:latest /bin/busybox sleep 100000");
        await RunAsync(first,
            $"run --detach --name {network}-client --network {network} --stop-signal SIGKILL busybox:latest /bin/busybox sleep 100000");
        var task = await FindTaskAsync(second, $"{network}-server");
        var address = await RunAsync(second, $"inspect --format {{{{.NetworkSettings.Networks.{network}.IPAddress}}}} {task}");
        var shared = await first.RunClientAsync(
            OrchBinary.Path, ["service", "inspect", "--format", "{{range .Endpoint.VirtualIPs}}{{.Addr}}{{end}}", $"{network}-server"]);
        return (new(title, await PidAsync(first, $"{network}-client"), await PidAsync(second, task), address), shared.Split('/')[0]);
    }

    public async ValueTask DisposeAsync()
    {
        await second.DisposeAsync();
        await first.DisposeAsync();
    }

    /// <summary>Waits until a container of the service runs on the host.</summary>
    internal static async Task<string> FindTaskAsync(PeerDaemon host, string service)
    {
        string task;
        while ((task = await RunAsync(host, $"ps --quiet --filter name={service}")).Length == 0)
            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System);
        return task;
    }

    internal static async Task<int> PidAsync(PeerDaemon host, string container) =>
        int.Parse(await RunAsync(host, $"inspect --format {{{{.State.Pid}}}} {container}"), CultureInfo.InvariantCulture);

    private async Task JoinAsync()
    {
        foreach (var host in (PeerDaemon[])[first, second])
        {
            using var api = new EngineDriver(host.Socket);
            await api.WaitReadyAsync();
            await api.ImportAsync(ServiceStart.Busybox(), "busybox");
        }

        await BenchProgram.ConnectAsync(first.Pid, second.Pid);
        await RunAsync(first, $"swarm init --encrypt=false --advertise-addr {Addresses[0]}");
        var token = await RunAsync(first, "swarm join-token --quiet worker");
        await RunAsync(second, $"swarm join --advertise-addr {Addresses[1]} --token {token} {Addresses[0]}:2377");
    }
}
