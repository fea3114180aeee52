using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>
/// Decides which snapshots are one backup of a stack, a set. A request has its set in the records. The nodes derive that of a scheduled
/// backup from its time, so they need no leader for it.
/// </summary>
internal static class BackupSetPlan
{
    /// <summary>A backup that begins later may follow those of other nodes, so it does not belong to their set.</summary>
    private static readonly TimeSpan MaxDelay = TimeSpan.FromMinutes(1);

    /// <summary>It ends before the wait of the node's other volumes for this one.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(8);

    /// <summary>The time of the schedule that has just passed, if there is one.</summary>
    internal static DateTimeOffset? FindDueTime(string? cron, DateTimeOffset now) => Next(cron, now - MaxDelay) is var due && due <= now
        ? due
        : null;

    internal static bool IsDueAt(string? cron, DateTimeOffset? time) => time is { } due && FindDueTime(cron, due) == due;

    internal static string CreateId(string stack, DateTimeOffset due) => Convert.ToHexStringLower(SHA256.HashData(
        Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{stack} {due.ToUnixTimeSeconds()}"))))[..BackupSetId.Length];

    /// <summary>Whether the database is still to take its instant for this set.</summary>
    /// <param name="due">The time from which the set is derived; null for any other set.</param>
    internal static bool IsAwaited(DatabaseBackup database, string set, DateTimeOffset? due) =>
        database.TakenSet != set && (database.RequestedSet == set || IsDueAt(database.Schedule, due));

    /// <summary>The wait for databases costs no scheduled backup.</summary>
    internal static TimeSpan LimitWait(string? cron, DateTimeOffset? due, DateTimeOffset now) =>
        due is { } last && Next(cron, last) - now is { } rest && rest < MaxWait ? rest : MaxWait;

    private static DateTimeOffset? Next(string? cron, DateTimeOffset after) =>
        cron is not null && CronSchedule.TryParse(cron, null, out var schedule, out _) ? schedule.Next(after) : null;
}
