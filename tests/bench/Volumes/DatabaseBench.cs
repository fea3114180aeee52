using System.Globalization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Volumes;
using Orchestrator.Tests.Bench.Cluster;

namespace Orchestrator.Tests.Bench.Volumes;

/// <summary>A lab has one disk. A copy in memory stands in for the standby's own, which does not delay the database's commits.</summary>
internal enum StandbyStorage
{
    Disk,
    Memory,
}

/// <summary>The costs of moves and of standby copies for PostgreSQL under pgbench. The two sides of a comparison take turns.</summary>
internal static class DatabaseBench
{
    private const int DrainRounds = 3, RateSeconds = 30;

    /// <summary>A standby's space for the database's log, and for the redo logs of a copy.</summary>
    private const int SpareMegabytes = 4000;

    /// <summary>A restart replaces the task on its node. Both stops are as the clients see them, and so include the health check.</summary>
    internal static async Task MeasureDrainAsync(int megabytes)
    {
        await using var lab = await BenchLab.UpAsync(2, managers: 1);
        var database = await LabDatabase.StartAsync(lab, megabytes);
        var (restarts, drains) = (new List<double>(), new List<double>());
        for (var round = 0; round < DrainRounds; round++)
        {
            restarts.Add(await database.MeasureStopAsync(() => database.Volume.UpdateAsync("--force")));
            drains.Add(await database.MeasureStopAsync(() => DrainAsync(lab, database.Volume)));
        }

        Console.WriteLine($"the stop of PostgreSQL with {megabytes} MB under pgbench");
        Console.WriteLine($"  restart {List(restarts, "F2")} s; drain {List(drains, "F2")} s; "
            + $"the medians differ by {Median(drains) - Median(restarts):F2} s");
    }

    /// <summary>
    /// The measurements with a standby lie between those without, so one first copy serves them all. Each follows a restart, and so a
    /// checkpoint. The standby shares the primary's cores.
    /// </summary>
    internal static async Task MeasureStandbyAsync(int megabytes, StandbyStorage storage)
    {
        await using var lab = await BenchLab.UpAsync(2, managers: 1);
        var database = await LabDatabase.StartAsync(lab, megabytes);
        var (volume, with, without) = (database.Volume, new List<double>(), new List<double>());
        var (primary, standby) = await volume.UntilAsync(_ => true);
        await volume.UpdateAsync("--force");
        await MeasureAsync(without);
        if (storage == StandbyStorage.Memory)
            await volume.KeepReplicasInMemoryAsync(standby, megabytes + SpareMegabytes);
        await volume.AddStandbyAsync();
        var before = await FreezeBench.ReadFreezesAsync(lab, primary);
        await MeasureAsync(with);
        await volume.UpdateAsync("--force");
        await MeasureAsync(with);
        var after = await FreezeBench.ReadFreezesAsync(lab, primary);
        await volume.RemoveStandbyAsync(standby);
        await MeasureAsync(without);

        Console.WriteLine($"transactions a second of pgbench with {megabytes} MB; storage of the standby: {storage}");
        Console.WriteLine($"  with a standby copy at the default interval {List(with, "F0")}; without {List(without, "F0")}; "
            + $"ratio {with.Sum() / without.Sum():F2}");
        Console.WriteLine($"  {after.Count - before.Count} freezes, with a mean of {FreezeBench.MeanMilliseconds(before, after):F0} ms");

        async Task MeasureAsync(List<double> rates)
        {
            await volume.SyncAsync();
            rates.Add(await database.MeasureRateAsync(RateSeconds));
            await volume.UntilAsync(now => now.Status.Standbys is [{ Error: { } error }] ? throw new IOException(error) : true);
        }
    }

    /// <summary>Another service of the stack, on the same node, has 20,000 files and adds ten a second.</summary>
    internal static async Task MeasureStackAsync(int megabytes)
    {
        await using var lab = await BenchLab.UpAsync(2, managers: 1);
        var database = await LabDatabase.StartAsync(lab, megabytes);
        var volume = database.Volume;
        var (primary, standby) = await volume.UntilAsync(_ => true);
        string[] labels = [$"{StackSpec.NamespaceLabel}=shop", $"{VolumeLabels.Every}=5s"];
        await volume.OrchAsync("node", "update", "--availability", "pause", standby);
        await volume.OrchAsync(
            "service", "create", "--quiet", "--name", "web", "--init", "--mount",
            string.Join(",volume-label=", ["type=volume,source=uploads,target=/uploads", $"{VolumeLabels.Copies}=1", .. labels]),
            "busybox:latest", "sh", "-c", "i=0; while :; do echo >/uploads/$((i += 1)); [ $i -lt 20000 ] || sleep 0.1; done");
        await volume.OrchAsync("node", "update", "--availability", "active", standby);
        await volume.AddStandbyAsync(labels);
        await database.MeasureRateAsync(RateSeconds);
        string[] names = [LabVolume.Name, "uploads"];
        var before = await Task.WhenAll(names.Select(name => FreezeBench.ReadFreezesAsync(lab, primary, name)));
        await database.MeasureRateAsync(2 * RateSeconds);
        Console.WriteLine($"pgbench with {megabytes} MB beside the uploads of its stack, with a standby copy every 5 s");
        foreach (var (name, first) in names.Zip(before))
        {
            var last = await FreezeBench.ReadFreezesAsync(lab, primary, name);
            Console.WriteLine(
                $"  {name}: {last.Count - first.Count} freezes, with a mean of {FreezeBench.MeanMilliseconds(first, last):F0} ms");
        }
    }

    private static async Task DrainAsync(BenchLab lab, LabVolume volume)
    {
        var (from, to) = await volume.UntilAsync(now => now.IsActive);
        var target = await lab.NodeAsync(to);
        await volume.OrchAsync("node", "update", "--availability", "drain", from);
        await volume.UntilAsync(now => now.Primary.Value == target && now.IsActive);
        await volume.OrchAsync("node", "update", "--availability", "active", from);
    }

    private static double Median(List<double> values) => values.Order().ElementAt(values.Count / 2);

    private static string List(List<double> values, string format) =>
        string.Join(", ", values.Select(value => value.ToString(format, CultureInfo.InvariantCulture)));
}
