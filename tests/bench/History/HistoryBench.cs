using System.Diagnostics;
using System.Globalization;
using Orchestrator.Daemon.Usage;
using Orchestrator.Daemon.Usage.History;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Agent.Tasks;
using Orchestrator.Worker.Engine.Containers.Usage;

namespace Orchestrator.Tests.Bench.History;

/// <summary>The worst node: it runs a task of every service, and each service's route has requests in every minute of a week.</summary>
internal static class HistoryBench
{
    private const int Minutes = 7 * 24 * 60;

    internal static int Run(string[] arguments)
    {
        foreach (var services in arguments is [] ? ["200", "2000"] : arguments)
        {
            var root = Directory.CreateTempSubdirectory("orch-history-");
            try
            {
                Measure(int.Parse(services, CultureInfo.InvariantCulture), root);
            }
            finally
            {
                root.Delete(recursive: true);
            }
        }

        return 0;
    }

    private static void Measure(int services, DirectoryInfo root)
    {
        var (minute, now) = (MakeMinute(services), TimeProvider.System.GetUtcNow());
        var (held, allocated) = (GC.GetTotalMemory(forceFullCollection: true), GC.GetTotalAllocatedBytes());
        var (store, cpu) = (new HistoryStore(root.FullName), Environment.CpuUsage.TotalTime);
        for (var age = Minutes; age > 0; age--)
            store.Append(now.AddMinutes(-age), minute);
        cpu = Environment.CpuUsage.TotalTime - cpu;
        allocated = GC.GetTotalAllocatedBytes() - allocated;
        held = GC.GetTotalMemory(forceFullCollection: true) - held;
        var files = root.GetFiles("*", SearchOption.AllDirectories);
        Console.WriteLine($"{services} services");
        Console.WriteLine($"  a minute takes {cpu.TotalMilliseconds / Minutes:F2} ms of CPU and allocates {allocated / Minutes >> 10} KiB");
        Console.WriteLine($"  {held >> 10} KiB stay in memory; {files.Sum(file => file.Length) >> 20} MiB on disk hold {files.Length} hours");
        foreach (var days in new[] { 1, 7 })
        {
            var (watch, service) = (Stopwatch.StartNew(), minute.Traffic[^1].ServiceId);
            var range = HistoryRange.Cover(now.AddDays(-days), now, now);
            store.Read([SeriesKey.ForUsage(service), SeriesKey.ForRequests(service)], range, CancellationToken.None);
            Console.WriteLine($"  {days * 24} hours of one service are read in {watch.ElapsedMilliseconds} ms");
        }
    }

    private static Minute MakeMinute(int services)
    {
        var names = Enumerable.Range(0, services).Select(number => number.ToString("D25", CultureInfo.InvariantCulture)).ToList();
        var tasks = names.ToDictionary(name => new TaskId(name), name => new TaskCounters(new(name), 0, 0) { MemoryLimitBytes = 1 << 29 });
        var sample = new UsageSample(
            TimeSpan.Zero, default, default, default, [.. names.Select(name => new TaskSample(new(name), new(name), 250, 300_000))]);
        return new(
            [sample, sample, sample, sample], new(TimeSpan.Zero, 1, default, default, default, tasks),
            new Dictionary<ServiceId, IncidentCount>(),
            names.ConvertAll(name =>
                new RouteTraffic { ServiceId = new(name), Host = name, Requests = 600, Errors = 1, Latency = [0, 9, 90, 400, 90, 9, 2] }));
    }
}
