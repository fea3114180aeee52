using System.Globalization;
using Orchestrator.Shared.Volumes;
using Orchestrator.Tests.Bench.Cluster;

namespace Orchestrator.Tests.Bench.Volumes;

/// <summary>The freeze and the reads of a standby copy after 1 % of a volume has changed, and the same at a twentieth of it.</summary>
internal static class FreezeBench
{
    private const int Rounds = 5, EverySeconds = 6;

    internal static async Task MeasureAsync(int megabytes)
    {
        var small = await MeasureAsync(FileSet.Large(megabytes / 20));
        var large = await MeasureAsync(FileSet.Large(megabytes));
        Console.WriteLine($"the larger volume's median freeze is {large / small:F2} times the smaller one's");
    }

    private static async Task<double> MeasureAsync(FileSet files)
    {
        await using var lab = await BenchLab.UpAsync(2, managers: 1);
        var (volume, from, to) = await CopyBench.FillAsync(lab, files);
        await volume.AddStandbyAsync($"{VolumeLabels.Every}={EverySeconds}s");
        await volume.CauseCopyAsync(from, to);
        var (freezes, reads) = (new List<double>(), new List<double>());
        for (var round = 0; round < Rounds; round++)
        {
            // If a copy begins during the change, the reads of both copies count.
            var (before, read) = (await ReadFreezesAsync(lab, from), volume.ReadBytes(from));
            files.Change(volume.Data(from));
            await volume.TimeCopyAsync(to);
            freezes.Add(MeanMilliseconds(before, await ReadFreezesAsync(lab, from)));
            reads.Add((volume.ReadBytes(from) - read) / (files.Files * files.FileBytes / 100.0));
        }

        await lab.RunAsync("exec", "host1", "--", "diff", "-rq", volume.Data(from), Path.Combine(volume.Replica(to), "data"));
        Console.WriteLine($"standby copies of {files.Title}, 1 % changed at random (n={Rounds})");
        Console.WriteLine($"  freeze: {BenchReport.Row(freezes, "ms")}");
        Console.WriteLine($"  all reads of the primary's daemon: {BenchReport.Row(reads, "times the changed bytes")}");
        return BenchReport.Median(freezes);
    }

    internal static double MeanMilliseconds((double Seconds, double Count) before, (double Seconds, double Count) after) =>
        1000 * (after.Seconds - before.Seconds) / (after.Count - before.Count);

    internal static async Task<(double Seconds, double Count)> ReadFreezesAsync(BenchLab lab, string host, string volume = LabVolume.Name)
    {
        var lines = (await lab.Driver(host).GetTextAsync("metrics", CancellationToken.None)).Split('\n');
        return (Read("sum"), Read("count"));

        double Read(string part) => double.Parse(
            lines.Single(line => line.StartsWith($"orch_volume_freeze_seconds_{part}", StringComparison.Ordinal)
                && line.Contains($"\"{volume}\"", StringComparison.Ordinal)).Split(' ')[^1],
            CultureInfo.InvariantCulture);
    }
}
