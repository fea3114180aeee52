using System.Collections.Frozen;
using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Runtime.Disks;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Worker.Disks;

/// <summary>
/// Carries out the <see cref="DiskQuotaPlan"/>. A measurement reads every directory, so the loop watches the disk's free space, and
/// measures early only when that has moved by as much as a quota has left. Without quotas it sleeps.
/// </summary>
public sealed class DiskQuotaLoop(WorkerHost host, string dataRoot, TimeProvider time, ILogger log)
{
    /// <summary>The pauses after a measurement, as multiples of its duration: while the disk changes, and otherwise.</summary>
    private const int BusyPause = 5, IdlePause = 20;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100), FillingInterval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private IReadOnlyDictionary<string, long> baselines = FrozenDictionary<string, long>.Empty;
    private IReadOnlyList<string> disks = [];
    private long headroom, lastFree;
    private bool isFilling;

    /// <summary>False until the containers that an earlier daemon or a former quota has paused are resumed.</summary>
    private bool isIdle;

    public async Task RunAsync(CancellationToken stop)
    {
        var (work, exchange) = (new LoopWork("disk quotas", time, log), host.DiskQuotas);
        while (true)
        {
            var quotas = await exchange.Changed.UntilAsync(() => isIdle && exchange.Quotas is [] ? null : exchange.Quotas, stop);
            await work.TryAsync("enforcing the disk quotas", () => RunOnceAsync(quotas, stop), stop);
            await work.BackOffAsync(stop);
        }
    }

    private async Task RunOnceAsync(IReadOnlyList<DiskQuota> quotas, CancellationToken stop)
    {
        (isIdle, disks) = (false, DataDisks.List(dataRoot));
        var (began, free) = (time.GetTimestamp(), ReadFreeBytes());
        var (volumes, containers) = await Task.Run(() => DiskQuotaMeter.Measure(host, dataRoot, quotas, stop), stop);
        var duration = time.GetElapsedTime(began);
        var step = DiskQuotaPlan.Plan(quotas, volumes, containers, baselines);
        HoldFolders(step, volumes);
        await ApplyAsync(step, stop);
        if (quotas.Count == 0)
        {
            isIdle = true;
            return;
        }

        do
        {
            await Task.Delay(isFilling ? FillingInterval : PollInterval, time, stop);
            var now = ReadFreeBytes();
            (isFilling, lastFree) = (lastFree - now > DiskQuotaPlan.Tolerance, now);
        }
        while (!IsDue(time.GetElapsedTime(began)));

        bool IsDue(TimeSpan passed) => (passed >= Interval && passed >= duration * IdlePause)
            || (passed >= duration * BusyPause && Math.Abs(lastFree - free) > headroom);
    }

    private async Task ApplyAsync(DiskQuotaStep step, CancellationToken stop)
    {
        (baselines, headroom, host.DiskQuotas.Refusals) = (step.Baselines, step.Headroom, step.Refusals);
        foreach (var writer in step.Paused.Where(one => one is { IsPaused: false, IsFolder: false }))
        {
            if (await host.Containers.Pauses.TryPauseAsync(writer.Id, PauseCause.Quota, stop))
                log.PausedForQuota(writer.Id, writer.Service);
        }

        var marked = host.Containers.Snapshots().Where(one => one is { IsRunning: true, State.PausedForQuota: true });
        foreach (var id in marked.Select(one => one.Id).Except(step.Paused.Select(one => one.Id), StringComparer.Ordinal))
        {
            if (await host.Containers.Pauses.TryResumeAsync(id, PauseCause.Quota, stop))
                log.ResumedForQuota(id);
        }

        host.Conditions.Set(ConditionTypes.DiskQuotaExceeded, "", step.Condition);
        if (host.DiskQuotas is { Report: not null } or { Quotas.Count: > 0 })
            host.DiskQuotas.Report = step.Report;
    }

    private void HoldFolders(DiskQuotaStep step, List<QuotaVolume> volumes)
    {
        var overgrown = volumes.FindAll(volume => step.Paused.Any(one => one.IsFolder && one.Volumes.Contains(volume.Name)));
        overgrown.ForEach(folder => host.FolderHolds.Hold(PauseCause.Quota, folder.Name, folder.Bytes));
        host.FolderHolds.KeepOnly(PauseCause.Quota, overgrown.Select(folder => folder.Name));
    }

    private long ReadFreeBytes() => disks.Sum(path => FileSystemUsage.Read(path).AvailableBytes);
}
