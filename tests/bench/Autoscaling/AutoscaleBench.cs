using System.Diagnostics;
using Orchestrator.Tests.Bench.Cluster;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Autoscaling;

/// <summary>
/// Autoscaling in a lab of three managers, with clients at its switch: the time from zero to the first response, the time after a tenfold
/// step of the load, or the chart of a load that rises, falls and stops.
/// </summary>
internal static class AutoscaleBench
{
    private const int Hosts = 3;
    private const int Rounds = 9;

    /// <summary>The requests a second for each replica.</summary>
    private const int Target = 10;

    private static readonly TimeSpan ChartStep = TimeSpan.FromSeconds(1);

    /// <summary>The seconds of each phase of the chart, and its requests a second.</summary>
    private static readonly (int Seconds, int Rate)[] Phases = [(10, 0), (15, 8), (25, 80), (15, 115), (35, 35), (35, 0), (10, 8)];

    internal static async Task<int> RunAsync(string[] arguments)
    {
        if (arguments is ["client", var socket, var addresses, .. var rest])
        {
            using var api = new EngineDriver(socket);
            using var site = new AutoscaledSite(api, addresses.Split(','));
            return await (rest is ["chart", var svg] ? ChartAsync(site, svg) : MeasureAsync(site));
        }

        if (arguments is not ([] or ["chart", _]))
        {
            await Console.Error.WriteLineAsync("usage: autoscale [chart SVG]");
            return 1;
        }

        await using var lab = await BenchLab.UpAsync(Hosts, managers: Hosts, OrchBinary.Path, "autoscale");
        var nodes = string.Join(',', await Task.WhenAll(lab.Managers.Select(lab.AddressAsync)));
        string[] task = arguments is [_, var file] ? ["chart", Path.GetFullPath(file)] : [];
        var command = lab.Inside(
            "switch", [.. NetworkIsolation.Self, "autoscale", "client", lab.Driver("host1").SocketPath, nodes, .. task]);
        using var client = Process.Start(command[0], command.Skip(1));
        await client.WaitForExitAsync();
        return client.ExitCode;
    }

    private static async Task<int> MeasureAsync(AutoscaledSite site)
    {
        await site.CreateAsync("fixed");
        await site.CreateAsync("zero", "min=0", "max=1", "cooldown=2s");
        var (started, woken, stepped) = (new List<double>(), new List<double>(), new List<double>());
        for (var round = 0; round < Rounds; round++)
        {
            await site.ScaleAsync("fixed", 0);
            await site.UntilStoppedAsync("fixed");
            await site.UntilStoppedAsync("zero");
            started.Add(await TimeAsync(() => Task.WhenAll(site.ScaleAsync("fixed", 1), site.RequestAsync("fixed"))));
            woken.Add(await TimeAsync(() => site.RequestAsync("zero")));
        }

        BenchReport.Print("until the first response", "from zero", woken, "service scale", started, "ms");
        await site.CreateAsync("step", "max=20", $"requests={Target}", "cooldown=3s");
        await using (var load = new OpenLoad(() => site.RequestAsync("step")))
        {
            for (var round = 0; round < Rounds / 3; round++)
            {
                load.Rate = 8;
                await AutoscaledSite.UntilAsync(async () => await site.CountBackendsAsync("step") == 1);
                await Task.Delay(TimeSpan.FromSeconds(3.3), TimeProvider.System);
                load.Rate = 80;
                var time = await TimeAsync(() => AutoscaledSite.UntilAsync(async () => await site.CountBackendsAsync("step") >= 8));
                stepped.Add(time / 1000);
            }
        }

        Console.WriteLine($"from 8 to 80 requests a second, until 8 replicas serve in place of 1: {BenchReport.Row(stepped, "s")}");
        return Summarize(site);
    }

    private static async Task<int> ChartAsync(AutoscaledSite site, string svg)
    {
        await site.CreateAsync("web", "min=0", "max=20", $"requests={Target}", "cooldown=20s");
        await site.UntilStoppedAsync("web");
        var (points, last) = (new List<ChartPoint>(), site.Totals);
        await using (var load = new OpenLoad(() => site.RequestAsync("web")))
        {
            using var timer = new PeriodicTimer(ChartStep, TimeProvider.System);
            foreach (var rate in Phases.SelectMany(phase => Enumerable.Repeat(phase.Rate, phase.Seconds)))
            {
                load.Rate = rate;
                await timer.WaitForNextTickAsync();
                var now = site.Totals;
                points.Add(new(await site.CountBackendsAsync("web"), now.Sent - last.Sent, now.Failed - last.Failed));
                last = now;
            }
        }

        await File.WriteAllTextAsync(svg, AutoscaleChart.Draw(points));
        return Summarize(site);
    }

    private static int Summarize(AutoscaledSite site)
    {
        Console.WriteLine($"{site.Totals.Failed} of {site.Totals.Sent} requests failed");
        return site.Totals.Failed == 0 ? 0 : 1;
    }

    private static async Task<double> TimeAsync(Func<Task> work)
    {
        var began = Stopwatch.GetTimestamp();
        await work();
        return Stopwatch.GetElapsedTime(began).TotalMilliseconds;
    }
}
