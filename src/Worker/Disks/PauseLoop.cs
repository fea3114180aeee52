using Microsoft.Extensions.Logging;
using Orchestrator.Runtime.Disks;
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

    private readonly WriterTrials trials = new(host.Containers, time);

    private List<WatchedDisk> disks = [];

    /// <summary>False while no container is paused or named. An earlier daemon may have paused some.</summary>
    private bool hasReports = true;

    private IEnumerable<ContainerSnapshot> Running => host.Containers.Snapshots().Where(one => one.IsRunning);

    public async Task RunAsync(CancellationToken stop)
    {
        var work = new LoopWork("disk writers", time, log);
        disks = [.. DataDisks.List(dataRoot).Select(path => new WatchedDisk(path))];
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

    private async Task WatchAsync(WatchedDisk disk, CancellationToken stop)
    {
        disk.Read();
        if (host.Settings.Cleanup is null || !disk.HasMoved)
            return;
        var writers = await Task.Run(() => DiskWriter.Measure(host, dataRoot, disk.Folder, stop), stop);
        var (toPause, found) = disk.Judge(time.GetElapsedTime(began), writers);
        causes.UnionWith(found.Where(writer => writer.PreviewStack is null).Select(writer => writer.Id));
        hasReports |= causes.Count + toPause.Count > 0;
        foreach (var writer in toPause)
        {
            if (writer.IsFolder)
                host.FolderHolds.Hold(PauseCause.Disk, writer.Container, writer.Volumes.Sum(volume => volume.Usage.Footprint));
            else if (await host.Containers.Pauses.TryPauseAsync(writer.Id, PauseCause.Disk, stop))
                log.WriterPaused(writer.Container);
        }
    }

    private async Task ResumeAsync(CancellationToken stop)
    {
        var reported = Running.Where(one => one.State.PausedForDisk || causes.Contains(one.Id)).Select(DiskWriter.From)
            .Concat(host.FolderHolds.ListHeld(PauseCause.Disk).Select(DiskWriter.From)).ToList();
        var resumed = reported.FindAll(writer => host.Settings.Cleanup is null || disks.TrueForAll(disk => disk.MayResume(writer)));
        foreach (var writer in resumed.Where(writer => writer.WasPausedForDisk))
            await ResumeAsync(writer, stop);

        var left = reported.Except(resumed).OrderByDescending(writer => writer.IsPaused).ToList();
        causes.IntersectWith(left.Select(writer => writer.Id));
        host.FolderHolds.KeepOnly(PauseCause.Disk, left.Where(writer => writer.IsFolder).Select(writer => writer.Container));
        trials.KeepOnly(left.ConvertAll(writer => writer.Id));
        hasReports = left.Count > 0;
        var fullest = disks.Select(disk => disk.Capacity.Bytes).MinBy(bytes => bytes.Free - bytes.Floor)!;
        var messages = left.Select(writer => (writer.Subject, PausePlan.Explain(writer, fullest)));
        host.Conditions.SetAll(ConditionTypes.ContainerFillsDisk, messages);
        foreach (var writer in left.Where(writer => writer is { IsPaused: true, WasPausedForDisk: true }))
        {
            if (!await trials.IsQuietAsync(writer, disks, stop))
                continue;
            causes.Add(writer.Id);
            await ResumeAsync(writer, stop);
        }
    }

    private async Task ResumeAsync(DiskWriter writer, CancellationToken stop)
    {
        if (await host.Containers.Pauses.TryResumeAsync(writer.Id, PauseCause.Disk, stop))
            log.WriterResumed(writer.Container);
    }
}
