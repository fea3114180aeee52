using System.Globalization;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Cluster;

/// <summary>CPU time and memory of three idle managers and a worker.</summary>
internal static class IdleBench
{
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(20);

    internal static async Task<int> RunAsync(string[] arguments)
    {
        var seconds = arguments.Length > 0 ? int.Parse(arguments[0], CultureInfo.InvariantCulture) : 60;
        await using var lab = await BenchLab.UpAsync(hosts: 4, managers: 3);
        var leader = await lab.LeaderAsync();
        await Task.Delay(Settling, TimeProvider.System);
        var before = lab.Managers.Append("host4").Select(host => (Host: host, Used: CpuTime.ReadSeconds([lab.Data(host)]))).ToList();
        await Task.Delay(TimeSpan.FromSeconds(seconds), TimeProvider.System);
        foreach (var (host, used) in before)
        {
            var role = host == leader ? "leader" : lab.Managers.Contains(host) ? "follower" : "worker";
            var share = (CpuTime.ReadSeconds([lab.Data(host)]) - used) * 100 / seconds;
            var memory = CpuTime.Pids([lab.Data(host)]).Max(pid => IdleMemory.Pss($"{pid}"));
            Console.WriteLine($"{role,-9} {share:F2} % of one processor, daemon {memory:F1} MiB (PSS)");
        }

        return 0;
    }
}
