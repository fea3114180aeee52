using System.Diagnostics;
using System.Globalization;
using Orchestrator.Tests.Bench.Cluster;
using Orchestrator.Tests.Bench.Network;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Laptops;

/// <summary>
/// The same deploys from a laptop by orch, Docker Compose and Docker Swarm, in turn. orch has three managers. Docker has one host, and so
/// needs no registry.
/// </summary>
internal static class PeerDeployBench
{
    /// <summary>The time in which an update of Swarm ends, which its client does not wait for.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(20);

    internal static async Task<int> RunAsync(string[] arguments)
    {
        var rounds = arguments is [var given] ? int.Parse(given, CultureInfo.InvariantCulture) : 3;
        await using var lab = await BenchLab.UpAsync(3, managers: 3);
        await using var docker = PeerDaemon.Start("docker", ServiceStart.DockerDaemon);
        await PrepareAsync(docker);
        await using var own = await DistantLaptop.StartAsync(OrchBinary.Path, lab.Socket("host1"), ShopFiles.Orch);
        await using var compose = await DistantLaptop.StartAsync(OrchBinary.Path, docker.Socket, ShopFiles.Compose);
        await using var swarm = await DistantLaptop.StartAsync(OrchBinary.Path, docker.Socket, ShopFiles.Swarm);
        Tool[] tools =
        [
            new("orch", own, ShopFiles.OrchDeploy, "-k --connect-to ::127.0.0.1: https://shop.test",
                script => lab.RunAsync("exec", "host1", "--", "sh", "-c", script)),
            new("Compose", compose, ShopFiles.ComposeDeploy, "'http://10.255.255.2:808[0-2]'", OnDockerHostAsync),
            new("Swarm", swarm, ShopFiles.SwarmDeploy, "'http://10.255.255.2:[32768-32799]'", OnDockerHostAsync),
        ];
        foreach (var tool in tools)
            await ChangeAsync(tool, "first");
        await CompareAsync("a deploy that changes nothing", async (tool, _) => (await tool.Laptop.MeasureAsync(tool.Deploy)).Seconds);
        await CompareAsync("one changed line, until the new version responds", (tool, round) => ChangeAsync(tool, $"v{round}"));
        return 0;

        Task<string> OnDockerHostAsync(string script) => BenchProgram.RunAsync(docker.Pid, script);

        async Task CompareAsync(string what, Func<Tool, int, Task<double>> measure)
        {
            var seconds = tools.ToDictionary(tool => tool, _ => new List<double>());
            for (var round = 0; round < rounds; round++)
            {
                await Task.Delay(Rest, TimeProvider.System);
                foreach (var tool in tools)
                    seconds[tool].Add(await measure(tool, round));
            }

            foreach (var peer in tools[1..])
                BenchReport.Print(what, "orch", seconds[tools[0]], peer.Name, seconds[peer], "s");
        }
    }

    private static async Task PrepareAsync(PeerDaemon docker)
    {
        using var api = new EngineDriver(docker.Socket);
        await api.WaitReadyAsync();
        await api.ImportAsync(ServiceStart.Busybox(), "busybox");
        await HostPair.RunAsync(docker, "swarm init --advertise-addr 10.255.255.2");
    }

    /// <summary>Returns the seconds from the command's start until a client gets the new page.</summary>
    private static async Task<double> ChangeAsync(Tool tool, string page)
    {
        await tool.Laptop.EditAsync(page);
        var began = Stopwatch.GetTimestamp();
        var deploy = tool.Laptop.MeasureAsync(tool.Deploy);
        var poll = $"until curl -s -m 0.2 {tool.Request} | grep -q {page}; do sleep 0.05; done";
        var served = tool.RunOnServerAsync($"timeout 120 sh -c \"{poll}\"");
        await await Task.WhenAny(deploy, served); // a failed deploy says more than the timeout
        await served;
        var seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
        await deploy;
        return seconds;
    }

    /// <param name="Request">The arguments with which curl gets the page on the server.</param>
    private sealed record Tool(
        string Name, DistantLaptop Laptop, string Deploy, string Request, Func<string, Task<string>> RunOnServerAsync);
}
