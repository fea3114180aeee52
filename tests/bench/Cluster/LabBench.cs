using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Cluster;

/// <summary>
/// Measures how long a cluster of five hosts (<c>orch lab</c>, three managers) takes to recover when its leader is cut off, and
/// to spread a service. Times count from before the command that cuts to the end of the wait. Docker Swarm's figures are recorded ones, of
/// five hosts on such a machine.
/// </summary>
internal static class LabBench
{
    private const string Service = "spread";

    /// <summary>Losses that follow each other faster count as one outage, which starts no stand-ins.</summary>
    private static readonly TimeSpan SteadyTime = TimeSpan.FromSeconds(10);

    internal static async Task<int> RunAsync(string[] arguments)
    {
        var rounds = arguments.Length > 0 ? int.Parse(arguments[0], CultureInfo.InvariantCulture) : 10;
        await using var lab = await BenchLab.UpAsync(hosts: 5, managers: 3);
        List<double> leader = [], start = [], replaced = [];
        for (var round = 0; round < rounds; round++)
            leader.Add(await CutLeaderAsync(lab, round));
        for (var round = 0; round < rounds; round++)
            start.Add(await StartAsync(lab));
        for (var round = 0; round < rounds; round++)
            replaced.Add(await LoseLeaderAsync(lab));

        Print("leader cut off: next write through a survivor", leader, 18.4);
        Print("30 replicas over 5 hosts: create to running", start, 3.5);
        Console.WriteLine($"leader cut off: its replicas run again (n={rounds})\n  orch           {BenchReport.Row(replaced, "s")}");
        return 0;
    }

    /// <summary>Seconds from cutting the leader off until another manager accepts a write.</summary>
    internal static async Task<double> CutLeaderAsync(BenchLab lab, int round)
    {
        var leader = await lab.LeaderAsync();
        var survivor = lab.Managers.First(m => m != leader);
        var began = Stopwatch.GetTimestamp();
        await lab.RunAsync("cut", leader);
        for (var attempt = 0; ; attempt++)
        {
            try
            {
                await lab.Driver(survivor)
                    .PostAsync("configs/create", new JsonObject { ["Name"] = $"cut-{round}-{attempt}", ["Data"] = "eA==" });
                break;
            }
            catch (InvalidOperationException) when (attempt < 1000)
            {
                // Refused: asked again at once, as a person would.
            }
        }

        var took = Stopwatch.GetElapsedTime(began).TotalSeconds;
        await lab.RunAsync("heal");
        await lab.ReadyAsync();
        return took;
    }

    /// <summary>Seconds from cutting the leader off until ten replicas run on the other nodes.</summary>
    private static async Task<double> LoseLeaderAsync(BenchLab lab)
    {
        const int Replicas = 10;
        await Task.Delay(SteadyTime, TimeProvider.System);
        await CreateAsync(lab, Replicas);
        await RunningAsync(lab.Driver("host1"), Replicas);
        var leader = await lab.LeaderAsync();
        var (node, survivor) = (await lab.NodeAsync(leader), lab.Driver(lab.Managers.First(m => m != leader)));
        var began = Stopwatch.GetTimestamp();
        await lab.RunAsync("cut", leader);
        await RunningAsync(survivor, Replicas, except: node);
        var took = Stopwatch.GetElapsedTime(began).TotalSeconds;
        await lab.RunAsync("heal");
        await lab.ReadyAsync();
        await RemoveAsync(lab);
        return took;
    }

    private static async Task<double> StartAsync(BenchLab lab)
    {
        var began = Stopwatch.GetTimestamp();
        await CreateAsync(lab, 30);
        await RunningAsync(lab.Driver("host1"), 30);
        var took = Stopwatch.GetElapsedTime(began).TotalSeconds;
        await RemoveAsync(lab);
        return took;
    }

    private static Task CreateAsync(BenchLab lab, int replicas) => lab.Driver("host1").PostAsync("services/create", new JsonObject
    {
        ["Name"] = Service,
        ["TaskTemplate"] = new JsonObject
        {
            ["ContainerSpec"] = new JsonObject
            {
                ["Image"] = "busybox:latest", ["Command"] = new JsonArray("/bin/busybox", "sleep", "100000"), ["StopSignal"] = "SIGKILL",
            },
        },
        ["Mode"] = new JsonObject { ["Replicated"] = new JsonObject { ["Replicas"] = replicas } },
    });

    private static async Task RunningAsync(EngineDriver manager, int replicas, string? except = null)
    {
        while ((await manager.GetAsync("tasks")).AsArray().Count(t => t!["DesiredState"]!.GetValue<string>() == "running"
            && t["Status"]!["State"]!.GetValue<string>() == "running" && (string?)t["NodeID"] != except) < replicas)
            await Task.Delay(TimeSpan.FromMilliseconds(5), TimeProvider.System);
    }

    private static async Task RemoveAsync(BenchLab lab)
    {
        await lab.Driver("host1").RemoveServiceAsync(Service);
        while ((await lab.Driver("host1").GetAsync("tasks")).AsArray().Count > 0)
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System);
    }

    private static void Print(string what, List<double> times, double swarm) =>
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
        $"{what} (n={times.Count})\n  orch           {BenchReport.Row(times, "s")}\n  Swarm          {swarm} s (recorded): ratio {BenchReport.Median(times) / swarm:F3}"));
}
