using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Cluster;

/// <summary>
/// The time until a host has repaired an object that another program deleted or changed in its kernel. Three hosts (<c>orch lab</c>) serve
/// requests at their published ports while one random fault after the other hits a random host.
/// </summary>
internal static class RepairBench
{
    private const int Hosts = 3;
    private const int Port = 8080;

    private static readonly TimeSpan Goal = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    internal static async Task<int> RunAsync(string[] arguments)
    {
        var faults = arguments.Length > 0 ? int.Parse(arguments[0], CultureInfo.InvariantCulture) : 200;
        await using var lab = await BenchLab.UpAsync(Hosts, managers: 1);
        await lab.RunAsync("exec", "host1", "--", "orch", "network", "create", "--driver", "overlay", "bench");
        await lab.RunAsync(
            "exec", "host1", "--", "orch", "service", "create", "--quiet", "--name", "web", "--mode", "global", "--network", "bench",
            "--update-monitor", "1s", "--publish", $"{Port}:80", "busybox:latest", "httpd", "-f", "-h", "/etc");
        var hosts = Enumerable.Range(1, Hosts).Select(number => $"host{number}").ToList();
        var loads = new List<RequestLoad>();
        foreach (var host in hosts)
            loads.Add(RequestLoad.Start(lab.Inside("switch", RequestLoad.Command($"http://{await lab.AddressAsync(host)}:{Port}/hostname"))));

        var times = new List<(string Kind, double Seconds)>();
        for (var round = 0; round < faults; round++)
        {
            var (kind, name, command) = KernelFaults.All[RandomNumberGenerator.GetInt32(KernelFaults.All.Count)];
            var took = await RepairAsync(lab, hosts[RandomNumberGenerator.GetInt32(Hosts)], command);
            if (took > Goal)
                Console.WriteLine($"{name}: {(took < Timeout ? "repaired" : "not repaired")} after {took.TotalSeconds:F1} s");
            times.Add((kind, took.TotalSeconds));
        }

        foreach (var kind in times.GroupBy(time => time.Kind, time => time.Seconds).OrderBy(kind => kind.Key, StringComparer.Ordinal))
            Console.WriteLine($"{kind.Key,-14} n={kind.Count(),-4} {BenchReport.Row([.. kind], "s")}");
        Console.WriteLine($"{"all",-14} n={times.Count,-4} {BenchReport.Row([.. times.Select(time => time.Seconds)], "s")}");
        foreach (var (host, load) in hosts.Zip(loads))
        {
            await using (load)
            {
                var ended = await load.EndAsync();
                Console.WriteLine($"{host}: {ended.Failed} of {ended.Succeeded + ended.Failed} requests failed");
            }
        }

        return times.Max(time => time.Seconds) <= Goal.TotalSeconds ? 0 : 1;
    }

    /// <summary>The time from the start of the fault's command until the kernel's state has been read as it was before.</summary>
    private static async Task<TimeSpan> RepairAsync(BenchLab lab, string host, string command)
    {
        var right = await DescribeAsync(lab, host);
        var began = Stopwatch.GetTimestamp();
        await lab.RunAsync("exec", host, "--", "sh", "-ec", KernelFaults.Script(command, RandomNumberGenerator.GetInt32(1000)));
        while (await DescribeAsync(lab, host) != right && Stopwatch.GetElapsedTime(began) < Timeout)
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System);
        return Stopwatch.GetElapsedTime(began);
    }

    /// <summary>Without the ports' rules, which leave out a backend for a while after it has not answered.</summary>
    private static async Task<string> DescribeAsync(BenchLab lab, string host) => string.Join(
        '\n', (await lab.RunAsync("exec", host, "--", "sh", "-c", KernelFaults.Describe)).Split('\n')
            .Where(line => !line.Contains("dnat to", StringComparison.Ordinal)));
}
