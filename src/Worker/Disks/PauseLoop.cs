using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Worker.Disks;

/// <summary>
/// Carries out the <see cref="PausePlan"/>, and owns the conditions that name its containers. It runs beside the clean-up, which may wait
/// for a manager while a writer takes the rest of the disk.
/// </summary>
public sealed class PauseLoop(WorkerHost host, string dataRoot, TimeProvider time, ILogger log)
{
    private readonly long began = time.GetTimestamp();

    /// <summary>The ids of the containers that have filled a disk, until it has room again.</summary>
    private readonly HashSet<string> causes = new(StringComparer.Ordinal);

    private List<WatchedDisk> disks = [];

    /// <summary>False while no container is paused or named. An earlier daemon may have paused some.</summary>
    private bool hasReports = true;

    private IEnumerable<ContainerSnapshot> Running => host.Containers.Snapshots().Where(one => one.IsRunning);

    public async Task RunAsync(CancellationToken stop)
    {
        var work = new LoopWork("disk writers", time, log);
        string[] folders = [dataRoot, Path.Combine(dataRoot, "volumes")];
        var onePerDisk = folders.Where(Directory.Exists).DistinctBy(path => FileSystemUsage.Read(path).Bytes);
        disks = [.. onePerDisk.Select(path => new WatchedDisk(path))];
        while (true)
        {
            foreach (var disk in disks)
                await work.TryAsync("pausing the writers of a full disk", () => WatchAsync(disk, stop), stop);
            if (hasReports)
                await work.TryAsync("resuming the writers of a disk", () => ResumeAsync(stop), stop);
            await work.BackOffAsync(stop);
            await Task.Delay(disks.Min(disk => disk.Interval), time, stop);
        }
    }

    private static async Task UnlessEndedAsync(Task call)
    {
        try
        {
            await call;
        }
        catch (Exception changed) when (changed is ContainerNotFoundException or ContainerConflictException)
        {
            // The container has ended, or a person has paused it, since it was listed.
        }
    }

    private async Task WatchAsync(WatchedDisk disk, CancellationToken stop)
    {
        disk.Read();
        if (host.Settings.Cleanup is null || !disk.HasMoved)
            return;
        var writers = await Task.Run(() => DiskWriter.Measure(Running, dataRoot, disk.Usage, stop), stop);
        var (toPause, found) = disk.Judge(time.GetElapsedTime(began), writers);
        causes.UnionWith(found.Where(writer => writer.PreviewStack is null).Select(writer => writer.Id));
        hasReports |= causes.Count + toPause.Count > 0;
        foreach (var writer in toPause)
        {
            await UnlessEndedAsync(host.Containers.PauseForDiskAsync(writer.Id, stop));
            log.WriterPaused(writer.Container);
        }
    }

    private async Task ResumeAsync(CancellationToken stop)
    {
        var reported = Running.Where(one => one.State.PausedForDisk || causes.Contains(one.Id)).Select(DiskWriter.From).ToList();
        var resumed = reported.FindAll(writer => host.Settings.Cleanup is null || disks.TrueForAll(disk => disk.MayResume(writer)));
        foreach (var writer in resumed.Where(writer => writer.WasPausedForDisk))
        {
            await UnlessEndedAsync(host.Containers.ResumeForDiskAsync(writer.Id, stop));
            log.WriterResumed(writer.Container);
        }

        var left = reported.Except(resumed).OrderByDescending(writer => writer.IsPaused).ToList();
        causes.IntersectWith(left.Select(writer => writer.Id));
        hasReports = left.Count > 0;
        var fullest = disks.Select(disk => disk.Capacity.Bytes).MinBy(bytes => bytes.Free - bytes.Floor)!;
        var messages = left.Select(writer => (writer.Subject, PausePlan.Explain(writer, fullest)));
        host.Conditions.SetAll(ConditionTypes.ContainerFillsDisk, messages);
    }
}
