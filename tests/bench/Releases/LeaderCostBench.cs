using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using Orchestrator.Tests.Bench.Cluster;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Releases;

/// <summary>
/// The leader's CPU time in a lab of many hosts, idle and for one more replica of a service with an overlay network. Two releases get a
/// lab each, one after the other. Requests go to a follower, so that the leader does not pay for the polling.
/// </summary>
internal static class LeaderCostBench
{
    private const int Rounds = 10;
    private const string Service = "spread";

    /// <summary>The tasks that start at the same time. All hosts share one machine, on which more would starve the workers.</summary>
    private const int Step = 50;

    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(15);

    internal static async Task<int> RunAsync(string former, string[] arguments)
    {
        var hosts = arguments.Length > 0 ? int.Parse(arguments[0], CultureInfo.InvariantCulture) : 50;
        var tasks = arguments.Length > 1 ? int.Parse(arguments[1], CultureInfo.InvariantCulture) : 10 * hosts;
        var ours = await MeasureAsync(OrchBinary.Path, hosts, tasks);
        if (former == "alone")
        {
            Console.WriteLine($"the leader's CPU time: idle {ours.Idle:F0} ms a second, one more replica {ours.Replica:F0} ms");
            return 0;
        }

        var theirs = await MeasureAsync(Path.GetFullPath(former), hosts, tasks);
        BenchReport.Print("CPU time of the idle leader", "orch", [ours.Idle], "former", [theirs.Idle], "ms a second");
        BenchReport.Print("one more replica, without the idle time", "orch", [ours.Replica], "former", [theirs.Replica], "ms");
        return 0;
    }

    private static async Task<(double Idle, double Replica)> MeasureAsync(string binary, int hosts, int tasks)
    {
        var clock = Stopwatch.StartNew();
        await using var lab = await BenchLab.UpAsync(hosts, managers: 3, binary, "bench");
        Console.WriteLine($"{binary}: {hosts} hosts are up after {clock.Elapsed.TotalSeconds:F0} s");
        foreach (var pid in CpuTime.Pids([.. lab.Managers.Select(lab.Data)]))
            RaisePriority(pid);
        var leader = await lab.LeaderAsync();
        var api = lab.Driver(lab.Managers.First(m => m != leader));
        await api.PostAsync("networks/create", new JsonObject
        {
            ["Name"] = Service, ["Driver"] = "overlay",
            ["IPAM"] = new JsonObject { ["Config"] = new JsonArray(new JsonObject { ["Subnet"] = "10.128.0.0/16" }) },
        });
        await api.PostAsync("services/create", Spec(0));
        for (var replicas = 0; replicas < tasks;)
            await ScaleAsync(api, replicas = Math.Min(replicas + Step, tasks));
        Console.WriteLine($"{binary}: {tasks} tasks run after {clock.Elapsed.TotalSeconds:F0} s");
        await Task.Delay(Settling, TimeProvider.System);

        var idle = await ReadCostAsync(() => Task.Delay(IdleTime, TimeProvider.System));
        var busy = await ReadCostAsync(async () =>
        {
            for (var replicas = tasks + 1; replicas <= tasks + Rounds; replicas++)
            {
                await ScaleAsync(api, replicas);
                await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System); // the other hosts get and confirm the new backend
            }
        });
        if (await lab.LeaderAsync() != leader)
            throw new InvalidOperationException("the leader changed during the measurement");
        var idleRate = idle.Milliseconds / idle.Seconds;
        return (idleRate, (busy.Milliseconds - (idleRate * busy.Seconds)) / Rounds);

        async Task<(double Milliseconds, double Seconds)> ReadCostAsync(Func<Task> work)
        {
            var (before, began) = (CpuTime.ReadSeconds([lab.Data(leader)]), Stopwatch.GetTimestamp());
            await work();
            return ((CpuTime.ReadSeconds([lab.Data(leader)]) - before) * 1000, Stopwatch.GetElapsedTime(began).TotalSeconds);
        }
    }

    /// <summary>With a fiftieth of the machine, the managers would miss Raft's heartbeats. A priority does not change CPU times.</summary>
    private static void RaisePriority(int pid)
    {
        // The daemon is in a cgroup below that of its host. With cgroup v1, the line of the controller "cpu" counts.
        var groups = File.ReadAllLines($"/proc/{pid}/cgroup").Select(line => line.Split(':', 3)).ToList();
        if (groups.Find(group => group[1].Split(',').Contains("cpu", StringComparer.Ordinal)) is { } legacy)
            File.WriteAllText($"/sys/fs/cgroup/cpu{Path.GetDirectoryName(legacy[2])}/cpu.shares", "102400");
        else
            File.WriteAllText($"/sys/fs/cgroup{Path.GetDirectoryName(groups[^1][2])}/cpu.weight", "10000");
    }

    private static async Task ScaleAsync(EngineDriver api, int replicas)
    {
        var version = (await api.GetAsync($"services/{Service}"))["Version"]!["Index"]!.GetValue<ulong>();
        await api.PostAsync($"services/{Service}/update?version={version}", Spec(replicas));
        using var limit = new CancellationTokenSource(BenchLab.Timeout, TimeProvider.System);
        while ((await api.GetAsync("services?status=true")).AsArray().Sum(s => s!["ServiceStatus"]!["RunningTasks"]!.GetValue<int>())
            < replicas)
            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, limit.Token);
    }

    private static JsonObject Spec(int replicas) => new()
    {
        ["Name"] = Service,
        ["TaskTemplate"] = new JsonObject
        {
            ["ContainerSpec"] = new JsonObject
            {
                ["Image"] = "busybox:latest", ["Command"] = new JsonArray("/bin/busybox", "httpd", "-f", "-p", "80"),
                ["StopSignal"] = "SIGKILL",
            },
            ["Networks"] = new JsonArray(new JsonObject { ["Target"] = Service }),
        },
        ["Mode"] = new JsonObject { ["Replicated"] = new JsonObject { ["Replicas"] = replicas } },
    };
}
