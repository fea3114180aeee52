using System.Collections.Frozen;
using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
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
        isIdle = false;
        var (began, free) = (time.GetTimestamp(), ReadFreeBytes());
        var (volumes, containers) = await Task.Run(() => DiskQuotaMeter.Measure(host, dataRoot, quotas, stop), stop);
        var duration = time.GetElapsedTime(began);
        await ApplyAsync(DiskQuotaPlan.Plan(quotas, volumes, containers, baselines), stop);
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
        foreach (var writer in step.Paused.Where(one => !one.IsPaused))
        {
            if (await TryAsync(() => host.Containers.PauseForQuotaAsync(writer.Id, stop)))
                log.PausedForQuota(writer.Id, writer.Service);
        }

        var marked = host.Containers.Snapshots().Where(one => one is { IsRunning: true, State.PausedForQuota: true });
        foreach (var id in marked.Select(one => one.Id).Except(step.Paused.Select(one => one.Id), StringComparer.Ordinal))
        {
            if (await TryAsync(() => host.Containers.ResumeForQuotaAsync(id, stop)))
                log.ResumedForQuota(id);
        }

        host.Conditions.Set(ConditionTypes.DiskQuotaExceeded, "", step.Condition);
        if (host.DiskQuotas is { Report: not null } or { Quotas.Count: > 0 })
            host.DiskQuotas.Report = step.Report;
    }

    /// <summary>False if the container has ended, or a person has paused it, since it was measured.</summary>
    private static async Task<bool> TryAsync(Func<Task> call)
    {
        try
        {
            await call();
            return true;
        }
        catch (Exception changed) when (changed is ContainerNotFoundException or ContainerConflictException)
        {
            return false;
        }
    }

    /// <summary>The volumes may have a disk of their own. Disks are compared by size, as subvolumes of btrfs have their own ids.</summary>
    private long ReadFreeBytes() => ((string[])[dataRoot, Path.Combine(dataRoot, "volumes")]).Where(Directory.Exists)
        .Select(path => FileSystemUsage.Read(path)).DistinctBy(disk => disk.Bytes).Sum(disk => disk.AvailableBytes);
}
