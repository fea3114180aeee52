using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>The attempts that have failed since the last backup, and the end of the last of them.</summary>
public readonly record struct BackupFailures(int Count, DateTimeOffset At);

/// <summary>Decides when the next backup begins. Its caller runs one at a time.</summary>
/// <param name="WakeAt">The time at which the decision changes by itself; null: never.</param>
public sealed record BackupSchedulePlan(bool IsDue, bool IsOverdue, DateTimeOffset? WakeAt)
{
    /// <summary>A backup is overdue after one more period of its schedule, but within these bounds.</summary>
    private static readonly TimeSpan MinGrace = TimeSpan.FromMinutes(5), MaxGrace = TimeSpan.FromHours(2);

    private static readonly Backoff Retry = new() { First = TimeSpan.FromMinutes(1), Max = TimeSpan.FromHours(1) };

    /// <summary>One backup makes up for all the times that were missed.</summary>
    /// <param name="request">The newest <see cref="OwnedVolume.BackupRequest"/>. A request is tried once, at once.</param>
    public static BackupSchedulePlan Make(string? cron, BackupStatus status, ulong request, BackupFailures failures, DateTimeOffset now)
    {
        var isRequested = request > status.Request;
        var last = status.SnapshotTime ?? status.Since ?? now;
        if (cron is null || !CronSchedule.TryParse(cron, null, out var schedule, out _) || schedule.Next(last) is not { } due)
            return new(isRequested, IsOverdue: false, WakeAt: null);

        // The clock was set back. Waiting for it to catch up could take for ever.
        if (last > now + MinGrace)
            due = now;
        var period = schedule.Next(due) - due ?? MaxGrace;
        var overdue = due + (period < MinGrace ? MinGrace : period > MaxGrace ? MaxGrace : period);
        var begin = due;
        if (failures.Count > 0 && failures.At <= now)
        {
            var retry = failures.At + Retry.Delay(failures.Count, 0);
            retry = schedule.Next(failures.At) is { } next && next < retry ? next : retry;
            begin = retry > due ? retry : due;
        }

        DateTimeOffset?[] times = [begin, overdue];
        return new(isRequested || begin <= now, overdue <= now, times.Where(time => time > now).Min());
    }

    /// <summary>The history to which the data of the volume's present epoch belongs.</summary>
    /// <param name="fresh">An id for a new history.</param>
    internal static BackupHistory ContinueHistory(OwnedVolume volume, bool beganEmpty, string fresh) =>
        volume.Status.Backup?.History is { } known && (known.Epoch == volume.Epoch
            || (known.Epoch + 1 == volume.Epoch
                && volume.Origin is { Kind: VolumeOriginKind.Move or VolumeOriginKind.Failover, Copy: null }))
            ? known with { Epoch = volume.Epoch }
            : new() { Id = fresh, Epoch = volume.Epoch, BeganEmpty = beganEmpty };
}
