using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Bench.Cluster;

namespace Orchestrator.Tests.Bench.Volumes;

/// <summary>The time from the power cut of PostgreSQL's host until a client commits again. That host is not the leader.</summary>
internal static class FailoverBench
{
    private const int Rounds = 3, Megabytes = 15;

    /// <summary>A shorter lease is in force 17 s after the first copy of an epoch.</summary>
    private const int RestSeconds = 30;

    /// <param name="afterSeconds">The setting <c>failover.after</c>; 0: none, as in the releases that do not have it.</param>
    internal static async Task MeasureAsync(int afterSeconds)
    {
        await using var lab = await BenchLab.UpAsync(3, managers: 3);
        await lab.RunAsync("exec", "host1", "--", "orch", "node", "update", "--availability", "pause", "host1");
        var database = await LabDatabase.StartAsync(lab, Megabytes, entry: "host1");
        var volume = database.Volume;
        await volume.AddStandbyAsync(afterSeconds == 0 ? [] : [$"{VolumeLabels.FailoverAfter}={afterSeconds}s"]);
        List<double> outages = [];
        for (var round = 0; round < Rounds; round++)
        {
            var (primary, _) = await volume.UntilAsync(now => now.Status.Standbys.Any(copy => copy.Epoch == now.Epoch));
            await LabVolume.PauseAsync(RestSeconds);
            outages.Add(await database.MeasureOutageAsync(() => lab.RunAsync("stop", primary)));
            await lab.RunAsync("start", primary);
            await lab.ReadyAsync();
        }

        Console.WriteLine($"from a power cut until PostgreSQL commits, with failover.after {(afterSeconds == 0 ? "unset" : $"{afterSeconds}s")}");
        Console.WriteLine($"  {string.Join(", ", outages.Select(seconds => $"{seconds:F1}"))} s");
    }
}
