using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;
using Orchestrator.Tests.Bench.Cluster;

namespace Orchestrator.Tests.Bench.Volumes;

/// <summary>The CPU time that standby copies of idle volumes cost, in two labs that run side by side.</summary>
internal static class IdleVolumeBench
{
    private const int SettleSeconds = 35, MeasuredSeconds = 60;

    /// <summary>Twenty small files, and one whose writes are tracked.</summary>
    private const string Fill = "cd /data; for i in $(seq 20); do echo $i >$i; done; head -c 2000000 /dev/urandom >table; exec sleep 1d";

    internal static async Task MeasureAsync(int volumes)
    {
        await using var copied = await UpAsync("copied", volumes, copies: 1);
        await using var plain = await UpAsync("plain", volumes, copies: 0);
        await LabVolume.PauseAsync(SettleSeconds);
        var (before, freezes) = ((Copied: ReadSeconds(copied), Plain: ReadSeconds(plain)), await CountCopiesAsync(copied));
        await LabVolume.PauseAsync(MeasuredSeconds);
        var with = (ReadSeconds(copied) - before.Copied) * 100 / MeasuredSeconds;
        var without = (ReadSeconds(plain) - before.Plain) * 100 / MeasuredSeconds;
        Console.WriteLine($"the share of a core that two hosts with {volumes} idle volumes use together");
        Console.WriteLine($"  with a standby copy {with:F2} %; without {without:F2} %; difference {with - without:F2} %; "
            + $"{await CountCopiesAsync(copied) - freezes} copies in {MeasuredSeconds} s");
    }

    private static double ReadSeconds(BenchLab lab) => CpuTime.ReadSeconds([lab.Data("host1"), lab.Data("host2")]);

    private static async Task<long> CountCopiesAsync(BenchLab lab) =>
        (await lab.Driver("host1").GetAsync<IReadOnlyList<VolumeOverview>>("orch/volumes", CancellationToken.None))
        .Sum(overview => (long)overview.Volume.Status.Standbys.Single(standby => standby.Epoch > 0).Sequence);

    private static async Task<BenchLab> UpAsync(string name, int volumes, int copies)
    {
        var lab = await BenchLab.UpAsync(2, managers: 1, OrchBinary.Path, name);
        var mount = $"type=volume,source=data-{{{{.Task.Slot}}}},target=/data,volume-label={VolumeLabels.Copies}={copies}";
        try
        {
            await lab.RunAsync(
                "exec", "host1", "--", "orch", "service", "create", "--quiet", "--replicas", $"{volumes}", "--mount", mount, "busybox:latest",
                "sh", "-c", Fill);
            return lab;
        }
        catch
        {
            await lab.DisposeAsync();
            throw;
        }
    }
}
