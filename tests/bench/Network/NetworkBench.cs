using System.Globalization;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Network;

/// <summary>
/// Streams and small requests between containers on two hosts. The rates of a machine drift, so the paths take turns in every round, and
/// their ratios are taken round by round.
/// </summary>
internal static class NetworkBench
{
    internal static async Task<int> RunAsync(string[] arguments)
    {
        if (arguments is ["services", .. var sizes])
            return await ServiceCountBench.RunAsync(sizes);
        if (arguments is ["access", ..])
            return await AccessBench.RunAsync((int)(Number(arguments, 1) ?? 100));
        var (rounds, turn) = ((int)(Number(arguments, 0) ?? 100), TimeSpan.FromSeconds(Number(arguments, 1) ?? 0.1));
        await using var orch = await HostPair.StartAsync("orch", ServiceStart.OrchDaemon);
        await using var docker = await HostPair.StartAsync("docker", ServiceStart.DockerDaemon);
        var (overlay, virtualAddress) = await orch.CreatePathAsync("tunnelled", "overlay");
        var (routed, _) = await orch.CreatePathAsync("routed", "routed", "--opt routed ");
        var (swarm, _) = await docker.CreatePathAsync("tunnelled", "Docker Swarm");
        List<BenchProgram> programs = [];
        try
        {
            var plain = await CreatePlainPathAsync(programs);
            var balanced = overlay with { Title = "virtual address", Address = virtualAddress, Port = 81 };
            await CompareAsync([(overlay, swarm), (routed, swarm), (routed, plain), (balanced, overlay)], rounds, turn, orch.First.Root);

            await HostPair.RunAsync(orch.First, "swarm update --encrypt");
            var wireGuard = await CreateWireGuardPathAsync(orch, programs);
            // These paths need seconds to empty a client's buffers after each turn, so their turns are fewer and longer.
            await CompareAsync(
                [(overlay with { Title = "encrypted overlay" }, wireGuard)], Math.Max(rounds / 10, 1), turn * 10, orch.First.Root);
        }
        finally
        {
            programs.ForEach(program => program.Dispose());
        }

        return 0;
    }

    private static double? Number(string[] arguments, int at) =>
        at < arguments.Length ? double.Parse(arguments[at], CultureInfo.InvariantCulture) : null;

    internal static async Task CompareAsync((NetworkPath Ours, NetworkPath Peer)[] pairs, int rounds, TimeSpan turn, string folder)
    {
        var paths = pairs.SelectMany(pair => (NetworkPath[])[pair.Peer, pair.Ours]).Distinct().ToList();
        (string Name, string Unit, Func<NetworkPath, Task<PathLoad>> Start)[] loads =
        [
            ("one stream", "Gbit/s", path => PathLoad.StreamAsync(path, 1)),
            ("eight streams", "Gbit/s", path => PathLoad.StreamAsync(path, 8)),
            ("small requests", "thousand/s", path => PathLoad.RequestAsync(path, folder)),
        ];
        foreach (var (name, unit, start) in loads)
        {
            var rates = await MeasureAsync(paths, start, rounds, turn);
            foreach (var (ours, peer) in pairs)
                BenchReport.Print(name, ours.Title, rates[ours], peer.Title, rates[peer], unit);
        }
    }

    private static async Task<Dictionary<NetworkPath, List<double>>> MeasureAsync(
        List<NetworkPath> paths, Func<NetworkPath, Task<PathLoad>> start, int rounds, TimeSpan turn)
    {
        var rates = paths.ToDictionary(path => path, _ => new List<double>());
        List<(NetworkPath Path, PathLoad Load)> running = [];
        try
        {
            foreach (var path in paths)
                running.Add((path, await start(path)));
            for (var round = 0; round < rounds; round++, running.Reverse())
            {
                foreach (var (path, load) in running)
                    rates[path].Add(await load.MeasureAsync(turn));
            }

            foreach (var (_, load) in running)
                await load.FinishAsync();
            return rates;
        }
        finally
        {
            running.ForEach(one => one.Load.Dispose());
        }
    }

    /// <summary>A WireGuard link of its own between orch's two hosts: the kernel's if it has one, as in orch.</summary>
    private static async Task<NetworkPath> CreateWireGuardPathAsync(HostPair hosts, List<BenchProgram> programs)
    {
        int[] pids = [hosts.First.Pid, hosts.Second.Pid];
        var folder = hosts.First.Root;
        await BenchProgram.RunAsync(pids[0], $"cd {folder}; umask 077; for n in 0 1; do wg genkey | tee key$n | wg pubkey >public$n; done");
        for (var host = 0; host < 2; host++)
        {
            var link = $"bench{pids[host]}";
            programs.Add(BenchProgram.Start(
                pids[host], "sh", "-c", $"ip link add {link} type wireguard 2>/dev/null || exec wireguard-go -f {link} >/dev/null 2>&1"));
            await BenchProgram.RunAsync(pids[host], $"""
                timeout 10 sh -c 'until wg show {link} >/dev/null 2>&1; do sleep 0.1; done'
                wg set {link} listen-port 51900 private-key {folder}/key{host} peer "$(cat {folder}/public{1 - host})" \
                    endpoint {HostPair.Addresses[1 - host]}:51900 allowed-ips 10.201.0.0/24
                ip address add 10.201.0.{host + 1}/24 dev {link}; ip link set {link} up
                """);
        }

        return new("plain WireGuard", pids[0], pids[1], "10.201.0.2");
    }

    /// <summary>The same hops without any rule, bridge or tunnel: a namespace behind each of two routers.</summary>
    private static async Task<NetworkPath> CreatePlainPathAsync(List<BenchProgram> programs)
    {
        var pids = new int[4];
        for (var i = 0; i < pids.Length; i++)
        {
            programs.Add(await BenchProgram.HoldNamespaceAsync());
            pids[i] = programs[^1].Pid;
        }

        await BenchProgram.ConnectAsync(pids[0], pids[1]);
        for (var host = 0; host < 2; host++)
        {
            await BenchProgram.RunAsync(pids[host], $"""
                echo 1 >/proc/sys/net/ipv4/ip_forward
                ip link add inner type veth peer name eth0 netns {pids[host + 2]}
                ip address add 10.200.{host}.1/24 dev inner; ip link set inner up
                ip route add 10.200.{1 - host}.0/24 via {HostPair.Addresses[1 - host]}
                """);
            await BenchProgram.RunAsync(pids[host + 2], $"""
                ip address add 10.200.{host}.2/24 dev eth0; ip link set eth0 up
                ip route add default via 10.200.{host}.1
                """);
        }

        return new("plain path", pids[2], pids[3], "10.200.1.2");
    }
}
