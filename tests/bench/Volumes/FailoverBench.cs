using Orchestrator.Shared.Volumes;
using Orchestrator.Tests.Bench.Cluster;

namespace Orchestrator.Tests.Bench.Volumes;

/// <summary>The time from the power cut of PostgreSQL's host until a client commits again.</summary>
internal static class FailoverBench
{
    private const int Rounds = 3, Megabytes = 15;

    /// <summary>A shorter lease is in force 17 s after the first copy of an epoch.</summary>
    private const int RestSeconds = 30;

    /// <summary>The host is not the leader.</summary>
    /// <param name="afterSeconds">The setting <c>failover.after</c>; 0: none, as in the releases that do not have it.</param>
    internal static async Task MeasureAsync(int afterSeconds)
    {
        await using var lab = await BenchLab.UpAsync(3, managers: 3);
        var database = await StartAsync(lab, afterSeconds, paused: ["host1"], entry: "host1");
        var volume = database.Volume;
        List<double> outages = [];
        for (var round = 0; round < Rounds; round++)
        {
            var (primary, _) = await volume.UntilAsync(now => now.Status.Standbys.Any(copy => copy.Epoch == now.Epoch));
            await LabVolume.PauseAsync(RestSeconds);
            outages.Add(await database.MeasureOutageAsync(() => lab.RunAsync("stop", primary)));
            await lab.RunAsync("start", primary);
            await lab.ReadyAsync();
        }

        Print("a follower", afterSeconds, outages);
    }

    /// <summary>The host is the leader. Nothing chooses a leader, so every round has a new lab, whose first host leads.</summary>
    internal static async Task MeasureLeaderAsync(int afterSeconds)
    {
        List<double> outages = [];
        for (var round = 0; round < Rounds; round++)
        {
            await using var lab = await BenchLab.UpAsync(3, managers: 3);
            var database = await StartAsync(lab, afterSeconds, paused: ["host2", "host3"], entry: "host3");
            await LabVolume.PauseAsync(RestSeconds);
            var (primary, _) = await database.Volume.UntilAsync(now => now.IsActive);
            if (primary != await lab.LeaderAsync())
                throw new InvalidOperationException($"the database is on {primary}, which does not lead");
            outages.Add(await database.MeasureOutageAsync(() => lab.RunAsync("stop", primary)));
        }

        Print("the leader", afterSeconds, outages);
    }

    /// <param name="paused">The hosts on which the database must not begin.</param>
    /// <param name="entry">The host that clients reach. It stays paused.</param>
    private static async Task<LabDatabase> StartAsync(BenchLab lab, int afterSeconds, string[] paused, string entry)
    {
        foreach (var host in paused)
            await SetAvailabilityAsync(lab, host, "pause");
        var database = await LabDatabase.StartAsync(lab, Megabytes, entry);
        foreach (var host in paused.Where(host => host != entry))
            await SetAvailabilityAsync(lab, host, "active");
        await database.Volume.AddStandbyAsync(afterSeconds == 0 ? [] : [$"{VolumeLabels.FailoverAfter}={afterSeconds}s"]);
        return database;
    }

    private static Task<string> SetAvailabilityAsync(BenchLab lab, string host, string availability) =>
        lab.RunAsync("exec", "host1", "--", "orch", "node", "update", "--availability", availability, host);

    private static void Print(string role, int afterSeconds, List<double> outages)
    {
        var after = afterSeconds == 0 ? "unset" : $"{afterSeconds}s";
        Console.WriteLine($"from a power cut of {role} until PostgreSQL commits, with failover.after {after}");
        Console.WriteLine($"  {string.Join(", ", outages.Select(seconds => $"{seconds:F1}"))} s");
    }
}
