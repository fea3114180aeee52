using System.Diagnostics;
using System.Globalization;
using Orchestrator.Tests.Bench.Network;

namespace Orchestrator.Tests.Bench.Services;

/// <summary>
/// Four changes of a service and the loss of a worker, on three managers and two workers. orch and Docker Swarm get the same requests by
/// the same driver, in turn. Each step is timed until the managers show every new task running. With <c>ORCH_RELEASED_BINARY</c>, that
/// version takes part too.
/// </summary>
internal static class FiveHostBench
{
    private static readonly string[] Titles =
        ["one replica", "30 replicas", "update of 30, 10 at a time", "scale from 30 to 60", "a lost worker's replicas run again"];

    internal static async Task<int> RunAsync(string[] arguments)
    {
        var rounds = arguments.Length > 0 ? int.Parse(arguments[0], CultureInfo.InvariantCulture) : 3;
        await using var hosts = new Hosts();
        List<(string Name, EngineDriver Api, List<double[]> Rounds)> sides = [];
        await AddAsync("orch", ServiceStart.OrchDaemon);
        if (Environment.GetEnvironmentVariable("ORCH_RELEASED_BINARY") is { Length: > 0 } released)
            await AddAsync("released", $"{Path.GetFullPath(released)} {ServiceStart.DaemonWords}");
        var versions = sides.ToList();
        if (arguments is not [_, "alone"])
            await AddAsync("docker", ServiceStart.DockerDaemon);
        for (var round = 0; round <= rounds; round++)
        {
            foreach (var side in sides)
                side.Rounds.Add([.. await OnceAsync(side.Api), round == 0 ? 0 : await LoseWorkerAsync(hosts, side.Api)]);
        }

        for (var step = 0; step < Titles.Length; step++)
        {
            foreach (var (name, _, times) in versions)
            {
                if (sides.Count == versions.Count)
                    Console.WriteLine($"{Titles[step]}, {name}: {BenchReport.Row(Column(times), "s")}");
                else
                    BenchReport.Print(Titles[step], "Docker Swarm", Column(sides[^1].Rounds), name, Column(times), "s");
            }

            // The first round warms up.
            List<double> Column(List<double[]> times) => [.. times.Skip(1).Select(round => round[step])];
        }

        return 0;

        async Task AddAsync(string name, string command) => sides.Add((name, await hosts.JoinAsync(name, command), []));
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

    /// <summary>Seconds from cutting the last worker off until ten replicas run on the other nodes.</summary>
    private static async Task<double> LoseWorkerAsync(Hosts hosts, EngineDriver api)
    {
        const int Replicas = 10;
        await api.StartServiceAsync("spread", "busybox:latest", Replicas, 9002, "bench");
        var worker = (await api.GetAsync("nodes")).AsArray().Single(node => (string?)node!["Status"]!["Addr"] == Hosts.LastAddress)!["ID"]!;
        if (await CountElsewhereAsync() == Replicas)
            throw new InvalidOperationException("the last worker has no replica");
        var began = Stopwatch.GetTimestamp();
        await hosts.SetLastLinkAsync(api, "down");
        while (await CountElsewhereAsync() < Replicas)
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System);
        var took = Stopwatch.GetElapsedTime(began).TotalSeconds;
        await hosts.SetLastLinkAsync(api, "up");
        while ((string?)(await api.GetAsync($"nodes/{worker}"))["Status"]!["State"] != "ready")
            await Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System);
        await api.RemoveServiceAsync("spread");
        await Task.Delay(TimeSpan.FromSeconds(2), TimeProvider.System);
        return took;

        async Task<int> CountElsewhereAsync() => (await api.GetAsync("tasks")).AsArray().Count(task =>
            ((string?)task!["DesiredState"], (string?)task["Status"]!["State"]) is ("running", "running")
            && (string?)task["NodeID"] != (string?)worker);
    }

    /// <summary>The kernel goes on removing links and cgroups of the step before for a while.</summary>
    private static async Task<double> TimeAsync(Func<Task<double>> step)
    {
        await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System);
        return await step();
    }

    /// <summary>Clusters of five daemons, whose namespaces share a bridge in that of the first.</summary>
    private sealed class Hosts : IAsyncDisposable
    {
        internal const string LastAddress = "198.51.100.5";

        private readonly List<PeerDaemon> daemons = [];
        private readonly List<EngineDriver> drivers = [];

        /// <summary>Sets the bridge's port of a cluster's last host up or down.</summary>
        internal Task SetLastLinkAsync(EngineDriver cluster, string state) =>
            BenchProgram.RunAsync(daemons[5 * drivers.IndexOf(cluster)].Pid, $"ip link set port4 {state}");

        /// <returns>The API of the first manager.</returns>
        internal async Task<EngineDriver> JoinAsync(string name, string command)
        {
            daemons.AddRange(Enumerable.Range(1, 5).Select(number => PeerDaemon.Start($"{name}{number}", command)));
            var cluster = daemons[^5..];
            var first = cluster[0];
            for (var index = 0; index < cluster.Count; index++)
            {
                var (host, address) = (cluster[index], $"198.51.100.{index + 1}");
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
                    ? $"swarm init --encrypt=false --advertise-addr {address}"
                    : $"swarm join --advertise-addr {address} --token {token} 198.51.100.1:2377");
            }

            await HostPair.RunAsync(first, "network create --driver overlay bench");
            drivers.Add(new(first.Socket));
            return drivers[^1];
        }

        public async ValueTask DisposeAsync()
        {
            drivers.ForEach(driver => driver.Dispose());
            foreach (var daemon in Enumerable.Reverse(daemons))
                await daemon.DisposeAsync();
        }
    }
}
