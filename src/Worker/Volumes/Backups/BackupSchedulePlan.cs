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

    /// <summary>One backup makes up for all the times that were missed. A request is tried once, at once.</summary>
    public static BackupSchedulePlan Make(BackupOrder order, BackupStatus status, BackupFailures failures, DateTimeOffset now)
    {
        var isRequested = order.Request > status.Request || order.IsAwaited;
        var last = status.SnapshotTime ?? status.Since ?? now;
        var retry = failures.Count > 0 && failures.At <= now ? failures.At + order.Retry.Delay(failures.Count, 0) : now;
        if (order.IsOutdated && retry <= now)
            isRequested = true;
        if (order.Schedule is not { } cron || !CronSchedule.TryParse(cron, null, out var schedule, out _)
            || schedule.Next(last) is not { } due)
            return new(isRequested, IsOverdue: false, WakeAt: order.IsOutdated && retry > now ? retry : null);

        // The clock was set back. Waiting for it to catch up could take for ever.
        if (last > now + MinGrace)
            due = now;
        var period = schedule.Next(due) - due ?? MaxGrace;
        var overdue = due + (period < MinGrace ? MinGrace : period > MaxGrace ? MaxGrace : period);
        var begin = due;
        if (failures.Count > 0 && failures.At <= now)
        {
            retry = schedule.Next(failures.At) is { } next && next < retry ? next : retry;
            begin = retry > due ? retry : due;
        }

        DateTimeOffset?[] times = [begin, overdue, order.IsOutdated ? retry : null];
        return new(isRequested || begin <= now, overdue <= now, times.Where(time => time > now).Min());
    }

    /// <summary>
    /// The history to which the data of the volume's present epoch belongs. Only a move keeps all writes: after a failover, a snapshot
    /// may have some that the volume lacks.
    /// </summary>
    /// <param name="fresh">An id for a new history.</param>
    internal static BackupHistory ContinueHistory(OwnedVolume volume, bool beganEmpty, string fresh) =>
        volume.Status.Backup?.History is { } known
        && (known.Epoch == volume.Epoch || (known.Epoch + 1 == volume.Epoch && volume.Origin.Kind == VolumeOriginKind.Move))
            ? known with { Epoch = volume.Epoch }
            : new() { Id = fresh, Epoch = volume.Epoch, BeganEmpty = beganEmpty && !HasInherited(volume) };

    /// <summary>The epoch began with the data of an earlier one, even if that had no files.</summary>
    private static bool HasInherited(OwnedVolume volume) => volume.Origin.Kind is VolumeOriginKind.Failover or VolumeOriginKind.Restore;
}
