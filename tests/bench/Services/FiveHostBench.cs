using System.Globalization;
using Orchestrator.Tests.Bench.Network;

namespace Orchestrator.Tests.Bench.Services;

/// <summary>
/// Four changes of a service on three managers and two workers, orch against Docker Swarm: the same requests by the same driver, in turn.
/// Each is timed from its request until the managers show every new task running.
/// </summary>
internal static class FiveHostBench
{
    private static readonly string[] Titles = ["one replica", "30 replicas", "update of 30, 10 at a time", "scale from 30 to 60"];

    internal static async Task<int> RunAsync(string[] arguments)
    {
        var rounds = arguments.Length > 0 ? int.Parse(arguments[0], CultureInfo.InvariantCulture) : 3;
        await using var ours = new Hosts();
        await using var theirs = new Hosts();
        using var orchApi = await ours.JoinAsync("orch", ServiceStart.OrchDaemon);
        using var dockerApi = arguments is [_, "alone"] ? null : await theirs.JoinAsync("docker", ServiceStart.DockerDaemon);
        List<double[]> a = [], b = [];
        for (var round = 0; round <= rounds; round++)
        {
            a.Add(await OnceAsync(orchApi));
            if (dockerApi is not null)
                b.Add(await OnceAsync(dockerApi));
        }

        for (var step = 0; step < Titles.Length; step++)
        {
            if (dockerApi is null)
                Console.WriteLine($"{Titles[step]}: {BenchReport.Row(Column(a), "s")}");
            else
                BenchReport.Print(Titles[step], "Docker Swarm", Column(b), "orch", Column(a), "s");

            // The first round warms up.
            List<double> Column(List<double[]> times) => [.. times.Skip(1).Select(round => round[step])];
        }

        return 0;
    }

    private static async Task<double[]> OnceAsync(EngineDriver api)
    {
        var one = await TimeAsync(() => api.StartServiceAsync("one", "busybox:latest", 1, 9001, "bench"));
        var thirty = await TimeAsync(() => api.StartServiceAsync("web", "busybox:latest", 30, 9000, "bench"));
        var update = await TimeAsync(() => api.UpdateServiceAsync(
            "web", 30, new() { ["Parallelism"] = 10, ["FailureAction"] = "pause", ["Order"] = "stop-first" }));
        await api.AwaitUpdateAsync("web");
        var scale = await TimeAsync(() => api.ScaleServiceAsync("web", 60));
        await api.RemoveServiceAsync("web");
        await api.RemoveServiceAsync("one");
        await Task.Delay(TimeSpan.FromSeconds(2), TimeProvider.System); // the other hosts remove their containers too
        return [one, thirty, update, scale];
    }

    /// <summary>The kernel goes on removing links and cgroups of the step before for a while.</summary>
    private static async Task<double> TimeAsync(Func<Task<double>> step)
    {
        await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System);
        return await step();
    }

    /// <summary>Five daemons whose namespaces share a bridge in that of the first.</summary>
    private sealed class Hosts : IAsyncDisposable
    {
        private readonly List<PeerDaemon> daemons = [];

        /// <returns>The API of the first manager.</returns>
        internal async Task<EngineDriver> JoinAsync(string name, string command)
        {
            daemons.AddRange(Enumerable.Range(1, 5).Select(number => PeerDaemon.Start($"{name}{number}", command)));
            var first = daemons[0];
            for (var index = 0; index < daemons.Count; index++)
            {
                var (host, address) = (daemons[index], $"198.51.100.{index + 1}");
                using var api = new EngineDriver(host.Socket);
                await api.WaitReadyAsync();
                await api.ImportAsync(ServiceStart.Busybox(), "busybox");
                await BenchProgram.RunAsync(first.Pid, index == 0
                    ? "ip link add lan0 type bridge"
                    : $"ip link add port{index} up master lan0 type veth peer name lan0 netns {host.Pid}");
                await BenchProgram.RunAsync(host.Pid, $"ip address add {address}/24 dev lan0 && ip link set lan0 up");
                var role = index < 3 ? "manager" : "worker";
                var token = index == 0 ? "" : await HostPair.RunAsync(first, $"swarm join-token --quiet {role}");
                await HostPair.RunAsync(host, index == 0
                    ? $"swarm init --advertise-addr {address}"
                    : $"swarm join --advertise-addr {address} --token {token} 198.51.100.1:2377");
            }

            await HostPair.RunAsync(first, "network create --driver overlay bench");
            return new(first.Socket);
        }

        public async ValueTask DisposeAsync()
        {
            foreach (var daemon in Enumerable.Reverse(daemons))
                await daemon.DisposeAsync();
        }
    }
}
