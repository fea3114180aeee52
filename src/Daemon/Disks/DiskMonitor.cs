using Orchestrator.Daemon.Roots;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.Standbys;
using Orchestrator.Worker;

namespace Orchestrator.Daemon.Disks;

/// <summary>
/// Raises <see cref="ConditionTypes.DiskFailed"/> while one disk takes no writes. A synced write also costs a commit of the file system's
/// journal, so most checks write nothing: they find a file system that is frozen or has stopped. A device that hangs makes the host's
/// processes wait, and then the check writes.
/// </summary>
internal sealed class DiskMonitor(DiskProbe disk, NodeConditions conditions, LoopServices loop)
{
    internal static readonly TimeSpan Interval = LongWaits.FromSeconds(5);

    /// <summary>An idle disk gets a write with one of so many checks.</summary>
    internal const int ChecksPerWrite = 60;

    /// <summary>The check writes when processes have waited for a disk at so many checks in a row.</summary>
    private const int AwaitedChecks = 3;

    /// <summary>The wait for a check is counted in steps. A time in which this process did not run is one step, however long.</summary>
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(1);

    private readonly AsyncSignal hangChanged = new();
    private volatile bool hangs;

    /// <summary>The start of the first check that has failed since the last one that has passed.</summary>
    private DateTimeOffset? failingSince;
    private string? reported;

    internal Func<bool, Task<string?>> Check { get; init; } = disk.CheckAsync;

    internal Func<bool> IsAwaited { get; init; } = DiskProbe.IsAnyDiskAwaited;

    /// <summary>Called when a check is slow. The result is disposed when the check has ended.</summary>
    internal Func<IDisposable?> OnStall { get; init; } = SpareThreads.Add;

    internal Func<Task<bool>> CanRead { get; init; } = disk.CanReadAsync;

    /// <summary>Runs while the disk hangs but can be read, as a frozen file system can. Null: no volume depends on the disk.</summary>
    internal Func<CancellationToken, Task>? WhileFrozen { get; init; }

    internal static DiskMonitor For(DiskProbe disk, WorkerHost worker, LoopServices loop) => new(disk, worker.Conditions, loop)
    {
        WhileFrozen = disk.Uses == DiskUses.Journal ? null : worker.OwnedVolumes.SendLastCopiesAsync,
    };

    internal Task RunAsync(CancellationToken stop)
    {
        var work = new LoopWork("disks", loop.Time, loop.Log);
        return Task.WhenAll(WatchAsync(work, stop), FollowHangsAsync(work, stop));
    }

    private async Task FollowHangsAsync(LoopWork work, CancellationToken stop)
    {
        while (WhileFrozen is { } job)
        {
            await hangChanged.UntilAsync(() => hangs, stop);
            await work.TryAsync(
                $"reading the disk of {disk.Folder}", () => hangChanged.RunWhileAsync(() => hangs, RunIfReadableAsync, stop), stop);
            await hangChanged.UntilAsync(() => !hangs, stop);

            async Task RunIfReadableAsync(CancellationToken ends)
            {
                if (await CanRead().WaitAsync(ends))
                    await job(ends);
            }
        }
    }

    private async Task WatchAsync(LoopWork work, CancellationToken stop)
    {
        var (untilWrite, awaited) = (0, 0);
        while (true)
        {
            awaited = IsAwaited() ? awaited + 1 : 0;
            var writes = --untilWrite <= 0 || awaited >= AwaitedChecks || failingSince is not null;
            if (writes)
                (untilWrite, awaited) = (ChecksPerWrite, 0);
            await work.TryAsync($"checking the disk of {disk.Folder}", () => CheckAsync(writes, stop), stop);
            SetHangs(false); // after the report: a failover must not find a failed disk whose last copy was cancelled
            await Task.Delay(Interval, loop.Time, stop);
        }
    }

    private async Task CheckAsync(bool writes, CancellationToken stop)
    {
        var began = loop.Time.GetUtcNow();
        var check = Check(writes);

        // A write that ends after the timeout does not show that the disk works again. The next one does.
        while (!await WaitAsync(check, began, stop))
            check = Check(true);
        if (await check is not { } fault)
        {
            failingSince = null;
            Report(null);
        }
        else if (failingSince is null)
        {
            failingSince = began; // one error may pass
        }
        else
        {
            Report(fault);
        }
    }

    /// <summary>Completes when the check has ended. False: it has taken too long, which was reported meanwhile.</summary>
    private async Task<bool> WaitAsync(Task check, DateTimeOffset began, CancellationToken stop)
    {
        if (await EndsAsync(check, Step, stop))
            return true;
        using var stall = OnStall();
        for (var waited = Step; waited < FailoverPolicy.DiskTimeout; waited += Step)
        {
            if (await EndsAsync(check, Step, stop))
                return true;
        }

        failingSince ??= began;
        Report(FormattableString.Invariant(
            $"the disk of {disk.Folder} hangs: a write has waited for more than {FailoverPolicy.DiskTimeout.TotalSeconds:0} s"));
        SetHangs(true);
        await EndsAsync(check, Timeout.InfiniteTimeSpan, stop);
        return false;
    }

    private async Task<bool> EndsAsync(Task check, TimeSpan timeout, CancellationToken stop)
    {
        await check.WaitAsync(timeout, loop.Time, stop)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        stop.ThrowIfCancellationRequested();
        return check.IsCompleted;
    }

    private void SetHangs(bool value)
    {
        hangs = value;
        hangChanged.NotifyAll();
    }

    private void Report(string? fault)
    {
        if (fault == reported)
            return;
        reported = fault;
        conditions.Set(ConditionTypes.DiskFailed, disk.Uses, fault, failingSince);
        if (fault is null)
            loop.Log.DiskWorks(disk.Folder);
        else
            loop.Log.DiskFailed(fault);
    }
}
