using System.Diagnostics;
using Orchestrator.Shared.Volumes;
using Orchestrator.Tests.Bench.Cluster;

namespace Orchestrator.Tests.Bench.Volumes;

/// <summary>
/// Copies of a volume beside rsync over ssh. Both read from the page cache and run alone. orch's time ends when the copy is durable, and
/// rsync's when the program ends; the time with a sync after it is shown too.
/// </summary>
internal static class CopyBench
{
    private const int EverySeconds = 15;

    /// <summary>orch's time is that of a whole <c>orch volume move</c>, with the verification and the task's restart.</summary>
    internal static async Task MeasureFirstAsync(FileSet files)
    {
        await using var lab = await BenchLab.UpAsync(2, managers: 1);
        var (volume, from, to) = await FillAsync(lab, files);
        var theirs = await (await RsyncPeer.StartAsync(lab, from, to)).CopyAsync(volume.Data(from));
        Print($"first copy of {files.Title}", await MoveAsync(volume, to), theirs);
    }

    /// <summary>orch's time is that of a standby copy. rsync goes first, with a change of its own, before such copies run.</summary>
    internal static async Task MeasureNextAsync(FileSet files)
    {
        await using var lab = await BenchLab.UpAsync(2, managers: 1);
        var (volume, from, to) = await FillAsync(lab, files);
        var rsync = await RsyncPeer.StartAsync(lab, from, to);
        await rsync.CopyAsync(volume.Data(from));
        await LabVolume.PauseAsync(1); // rsync compares times in whole seconds
        files.Change(volume.Data(from));
        await volume.SyncAsync();
        var theirs = await rsync.CopyAsync(volume.Data(from));

        await volume.AddStandbyAsync($"{VolumeLabels.Every}={EverySeconds}s");
        await volume.CauseCopyAsync(from, to); // the change begins just after a copy, so that the next one has all of it
        files.Change(volume.Data(from));
        await volume.SyncAsync();
        var ours = await volume.TimeCopyAsync(to);
        await lab.RunAsync("exec", "host1", "--", "diff", "-rq", volume.Data(from), Path.Combine(volume.Replica(to), "data"));
        Print($"next copy of {files.Title}, 1 % changed", ours, theirs);
    }

    /// <summary>Each volume is moved in a new lab.</summary>
    internal static async Task MeasureMemoryAsync(params FileSet[] volumes)
    {
        foreach (var files in volumes)
        {
            await using var lab = await BenchLab.UpAsync(2, managers: 1);
            var (volume, from, to) = await FillAsync(lab, files, "--constraint", "node.role==worker");
            var before = (Sender: volume.PeakMemory(from), Receiver: volume.PeakMemory(to));
            await volume.UpdateAsync("--constraint-rm", "node.role==worker");
            await MoveAsync(volume, to);
            Console.WriteLine($"peak memory of the daemons before and after a move of {files.Title}");
            Console.WriteLine($"  sender {before.Sender:F1} and {volume.PeakMemory(from):F1} MiB; "
                + $"receiver, which is also the manager, {before.Receiver:F1} and {volume.PeakMemory(to):F1} MiB");
        }
    }

    internal static async Task<(LabVolume Volume, string From, string To)> FillAsync(BenchLab lab, FileSet files, params string[] flags)
    {
        var volume = new LabVolume(lab, "/data");
        var (from, to) = await volume.CreateAsync([.. flags, "--stop-signal", "KILL", "busybox:latest", "sleep", "1d"]);
        files.Create(volume.Data(from));
        await volume.SyncAsync();
        return (volume, from, to);
    }

    private static async Task<TimeSpan> MoveAsync(LabVolume volume, string to)
    {
        var began = Stopwatch.GetTimestamp();
        await volume.OrchAsync("volume", "move", "--detach", LabVolume.Name, to);
        await volume.UntilAsync(moved => moved is { Epoch: > 1, IsActive: true });
        return Stopwatch.GetElapsedTime(began);
    }

    private static void Print(string title, TimeSpan ours, (double Copied, double Synced) rsync) => Console.WriteLine(
        $"{title}\n  orch {ours.TotalSeconds:F2} s; rsync {rsync.Copied:F2} s (ratio {ours.TotalSeconds / rsync.Copied:F2}), "
        + $"with a sync {rsync.Synced:F2} s (ratio {ours.TotalSeconds / rsync.Synced:F2})");
}
