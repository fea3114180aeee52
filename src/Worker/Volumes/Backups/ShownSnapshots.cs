using System.Collections.Concurrent;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>
/// The lists that clients have just got, so that the restore or the read that follows needs no second list. A snapshot's id is the hash of
/// its description, so only the snapshot's removal can outdate an entry, and restic then refuses the id. Thread-safe.
/// </summary>
internal sealed class ShownSnapshots(TimeProvider time)
{
    internal static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<string, Entry> lists = new(StringComparer.Ordinal);

    /// <param name="login">See <see cref="ResticClient.LoginDigest"/>.</param>
    internal void Keep(string login, string volume, IReadOnlyList<BackupSnapshot> snapshots)
    {
        foreach (var old in lists.Where(list => !IsRecent(list.Value)))
            lists.TryRemove(old);
        lists[$"{login}/{volume}"] = new(snapshots, time.GetTimestamp());
    }

    /// <summary>Null unless the id is a whole one of a recent list. A list serves once, so a second attempt reads the repository.</summary>
    internal BackupSnapshot? Take(string login, string volume, string? id) =>
        lists.TryRemove($"{login}/{volume}", out var list) && IsRecent(list) ? list.Snapshots.FirstOrDefault(one => one.Id == id) : null;

    private bool IsRecent(Entry list) => time.GetElapsedTime(list.ListedAt) < MaxAge;

    private sealed record Entry(IReadOnlyList<BackupSnapshot> Snapshots, long ListedAt);
}
