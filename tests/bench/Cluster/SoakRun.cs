using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Cluster;

/// <summary>
/// Ten services with traffic on five hosts (<c>orch lab</c>, three managers) while hosts are cut off, slowed down, filled, restarted and
/// without power. Only a power cut ends containers, so only its host's tasks may be replaced.
/// </summary>
internal static class SoakRun
{
    private const int Services = 10;
    private const int Replicas = 3;
    private const int FirstPort = 8081;

    /// <summary>The outcome of one fault. <paramref name="Until"/>: everything runs again, and every node is ready.</summary>
    private sealed record Outcome(SoakFault Fault, DateTimeOffset Began, DateTimeOffset Until, int Needed, int Needless);

    internal static async Task<int> RunAsync(string[] arguments)
    {
        var minutes = arguments.Length > 0 ? double.Parse(arguments[0], CultureInfo.InvariantCulture) : 60;
        await using var lab = await BenchLab.UpAsync(hosts: 5, managers: 3, OrchBinary.Path, "bench", $"--disk={SoakFault.SmallDisk}=400m");
        await lab.ReadyAsync();
        await lab.Driver("host1").PostAsync("networks/create", new JsonObject { ["Name"] = "soak", ["Driver"] = "overlay" });
        for (var service = 0; service < Services; service++)
            await lab.Driver("host1").StartServiceAsync($"web{service}", "busybox:latest", Replicas, FirstPort + service, "soak");

        var traffic = new List<SoakTraffic>();
        foreach (var host in Enumerable.Range(1, 5).Select(n => $"host{n}"))
            traffic.Add(await SoakTraffic.StartAsync(lab, host, Enumerable.Range(FirstPort, Services)));
        var outcomes = new List<Outcome>();
        var isHealthy = true;
        for (var began = Stopwatch.GetTimestamp(); isHealthy && Stopwatch.GetElapsedTime(began).TotalMinutes < minutes;)
        {
            try
            {
                outcomes.Add(await InjectFaultAsync(lab, SoakFault.At(outcomes.Count)));
            }
            catch (TimeoutException stuck)
            {
                var fault = SoakFault.At(outcomes.Count);
                Console.WriteLine($"{fault.Host} {fault.Kind}: {stuck.Message}");
                isHealthy = false;
            }
        }

        var (succeeded, lost) = (0, new List<(SoakTraffic Asked, LostRequest Request)>());
        foreach (var client in traffic)
        {
            using (client)
            {
                var ended = await client.EndAsync();
                succeeded += ended.Succeeded;
                lost.AddRange(ended.Lost.Select(request => (client, request)));
            }
        }

        Print(outcomes, succeeded, lost);
        var isExplained = lost.All(l => Cause(outcomes, l.Asked.Host, l.Request) != Unexplained);
        return isHealthy && isExplained && outcomes.Sum(o => o.Needless) == 0 ? 0 : 1;
    }

    private static async Task<Outcome> InjectFaultAsync(BenchLab lab, SoakFault fault)
    {
        var before = await TasksAsync(lab, ended: []);
        var node = await lab.NodeAsync(fault.Host);
        var began = TimeProvider.System.GetUtcNow();
        await fault.BeginAsync(lab);
        await Task.Delay(TimeSpan.FromSeconds(fault.Seconds), TimeProvider.System);
        await fault.EndAsync(lab);
        await lab.ReadyAsync();
        var ended = before.Where(task => fault.Kind == SoakFault.PowerCut && task.Value == node).Select(task => task.Key).ToList();
        var after = await TasksAsync(lab, ended);
        var gone = before.Where(task => !after.ContainsKey(task.Key)).ToList();
        var needed = ended.Count;
        var outcome = new Outcome(fault, began, TimeProvider.System.GetUtcNow(), needed, gone.Count - needed);
        Console.WriteLine($"{began:HH:mm:ss} {fault.Host} {fault.Kind}: whole again after {(outcome.Until - began).TotalSeconds:F1} s, tasks replaced {needed}, without need {outcome.Needless}");
        return outcome;
    }

    /// <summary>Waits until all tasks run; the node of each.</summary>
    /// <param name="ended">Tasks that have ended. A node is ready again before it has reported that.</param>
    private static async Task<Dictionary<string, string>> TasksAsync(BenchLab lab, List<string> ended)
    {
        for (var began = Stopwatch.GetTimestamp(); ;)
        {
            try
            {
                var running = (await lab.Driver("host1").GetAsync("tasks")).AsArray()
                    .Where(
                        t => t!["DesiredState"]!.GetValue<string>() == "running" && t["Status"]!["State"]!.GetValue<string>() == "running")
                    .ToDictionary(t => t!["ID"]!.GetValue<string>(), t => t!["NodeID"]!.GetValue<string>());
                if (running.Count == Services * Replicas && !ended.Exists(running.ContainsKey))
                    return running;
            }
            catch (InvalidOperationException)
            {
                // There is no leader at this moment.
            }

            if (Stopwatch.GetElapsedTime(began) > BenchLab.Timeout)
                throw new TimeoutException($"after {BenchLab.Timeout.TotalMinutes} minutes, not all tasks run");
            await Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System);
        }
    }

    private const string Unexplained = "no fault at that time";

    private static string Cause(List<Outcome> outcomes, string asked, LostRequest request)
    {
        var meanwhile = outcomes.Where(o => o.Began <= request.Ended && request.Began <= o.Until).Select(o => o.Fault).ToList();
        return meanwhile.FirstOrDefault(f => f.Host == asked) is { } own ? $"the asked host itself: {own.Kind}"
            : meanwhile.Count > 0 ? $"another host: {meanwhile[0].Kind}"
            : Unexplained;
    }

    private static void Print(List<Outcome> outcomes, int succeeded, List<(SoakTraffic Asked, LostRequest Request)> lost)
    {
        Console.WriteLine();
        foreach (var kind in outcomes.GroupBy(o => o.Fault.Kind))
        {
            Console.WriteLine(
                $"{kind.Key}: {kind.Count()} times; tasks replaced {kind.Sum(o => o.Needed)}, without need {kind.Sum(o => o.Needless)}; whole again after {BenchReport.Row([.. kind.Select(o => (o.Until - o.Began).TotalSeconds)], "s")}");
        }

        Console.WriteLine($"requests: {succeeded} answered, {lost.Count} lost");
        foreach (var cause in lost.GroupBy(l => Cause(outcomes, l.Asked.Host, l.Request)).OrderByDescending(c => c.Count()))
            Console.WriteLine($"  {cause.Count(),6}  {cause.Key} (for example {cause.First().Request.Url}: {cause.First().Request.Why})");
    }
}
