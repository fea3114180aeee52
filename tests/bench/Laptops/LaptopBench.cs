using System.Globalization;
using Orchestrator.Tests.Bench.Cluster;

namespace Orchestrator.Tests.Bench.Laptops;

/// <summary>Times the daily commands through ssh with a round trip of 50 ms. This release and another one run in turn.</summary>
internal static class LaptopBench
{
    private const string Deploy = ShopFiles.OrchDeploy;

    /// <summary>The default time for which a deploy watches new tasks.</summary>
    private const double MonitorSeconds = 5;

    internal static async Task<int> RunAsync(string former, string[] arguments)
    {
        var rounds = arguments is [var given] ? int.Parse(given, CultureInfo.InvariantCulture) : 5;
        await using var ownLab = await BenchLab.UpAsync(3, managers: 3, OrchBinary.Path, "own");
        await using var otherLab = await BenchLab.UpAsync(3, managers: 3, Path.GetFullPath(former), "former");
        await using var own = await DistantLaptop.StartAsync(OrchBinary.Path, ownLab.Socket("host1"), ShopFiles.Orch);
        await using var other = await DistantLaptop.StartAsync(Path.GetFullPath(former), otherLab.Socket("host1"), ShopFiles.Orch);
        await Task.WhenAll(own.MeasureAsync(Deploy), other.MeasureAsync(Deploy));
        await CompareAsync("a deploy that changes nothing", (laptop, _) => laptop.MeasureAsync(Deploy));
        await CompareAsync("one changed line, with a migration and three replicas, beyond the monitor period", async (laptop, round) =>
        {
            await laptop.EditAsync($"{round}");
            var cost = await laptop.MeasureAsync(Deploy);
            return cost with { Seconds = cost.Seconds - MonitorSeconds };
        });
        await CompareAsync("exec", (laptop, _) => laptop.MeasureAsync("orch exec s_db true"));
        await CompareAsync("service logs", (laptop, _) => laptop.MeasureAsync("orch service logs s_worker"));
        return 0;

        async Task CompareAsync(string what, Func<DistantLaptop, int, Task<CommandCost>> measure)
        {
            List<CommandCost> ours = [], theirs = [];
            for (var round = 0; round < rounds; round++)
            {
                ours.Add(await measure(own, round));
                theirs.Add(await measure(other, round));
            }

            BenchReport.Print(what, "this", ours.ConvertAll(cost => cost.Seconds), "former", theirs.ConvertAll(cost => cost.Seconds), "s");
            Console.WriteLine($"  logins         {ours[^1].Logins}; former {theirs[^1].Logins}");
            Console.WriteLine($"  round trips    {ours[^1].RoundTrips}; former {theirs[^1].RoundTrips}");
        }
    }
}
