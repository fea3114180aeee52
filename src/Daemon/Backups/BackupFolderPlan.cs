using System.Collections.Immutable;
using System.Globalization;

namespace Orchestrator.Daemon.Backups;

/// <summary>
/// Finds the newest backup and those to delete by the names in the folder. Several managers and swarms can share a folder.
/// </summary>
/// <param name="Newest">The time of this host's newest backup; null: one is due now.</param>
/// <param name="Remove">The names of this host's oldest backups beyond the number to keep, and of backups that a crash interrupted.</param>
internal sealed record BackupFolderPlan(DateTimeOffset? Newest, ImmutableArray<string> Remove)
{
    private const string Extension = ".orch-backup";

    /// <summary>Ends the name of a backup that is not complete.</summary>
    internal const string UnfinishedSuffix = ".new";

    private const string TimeFormat = "yyyyMMdd'T'HHmmss'Z'";

    internal static string NameOf(string host, DateTimeOffset at) =>
        $"{host}-{at.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture)}{Extension}";

    /// <param name="names">All names in the folder.</param>
    /// <param name="now">A backup with a later time was made before the clock was set back. It counts for nothing and stays.</param>
    internal static BackupFolderPlan Create(IEnumerable<string> names, string host, int keep, DateTimeOffset now)
    {
        var all = names.ToList();
        var own = all.Select(name => (Name: name, At: TimeOf(name, host))).Where(f => f.At <= now).OrderByDescending(f => f.At).ToList();
        var unfinished = all.Where(
            name =>
                name.EndsWith(UnfinishedSuffix, StringComparison.Ordinal) && TimeOf(name[..^UnfinishedSuffix.Length], host) is not null);
        return new(own.Count > 0 ? own[0].At : null, [.. own.Skip(keep).Select(f => f.Name), .. unfinished]);
    }

    /// <summary>Null if the name is not that of a backup of this host.</summary>
    private static DateTimeOffset? TimeOf(string name, string host) =>
        name.StartsWith(host + "-", StringComparison.Ordinal) && name.EndsWith(Extension, StringComparison.Ordinal)
            && name.Length > host.Length + Extension.Length
        && DateTimeOffset.TryParseExact(
            name.AsSpan()[(host.Length + 1)..^Extension.Length], TimeFormat, CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal, out var at)
            ? at
            : null;
}
