using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>Keeps a <see cref="BackupStatus"/> from naming a snapshot that is not in the volume's repository.</summary>
internal static class BackupStatusPlan
{
    /// <summary>
    /// The status for the present setting. One of release 0.11.0 names no repository, and is taken for the present one's.
    /// </summary>
    /// <param name="repository">Null: the volume has no backups.</param>
    internal static BackupStatus For(BackupStatus known, string? repository)
    {
        var digest = repository is null ? null : BackupRepository.Digest(repository);
        return digest is not null && (known.Repository ?? digest) == digest
            ? known with { Repository = digest, Waiting = null }
            : new() { Request = known.Request, History = known.History, Repository = digest };
    }

    /// <summary>
    /// The status after a look at the repository. An operator may have removed the last snapshot; then an earlier one counts.
    /// </summary>
    /// <param name="found">The snapshots with the volume's name; null: the repository does not exist.</param>
    /// <param name="source">The id of the volume's record.</param>
    internal static BackupStatus Compare(BackupStatus known, IReadOnlyList<BackupSnapshot>? found, string source)
    {
        known = known with { RepositoryError = null };
        if ((known.Snapshot ?? known.MissingSnapshot) is not { } expected)
            return known;
        var present = found?.FirstOrDefault(one => one.Id.StartsWith(expected, StringComparison.Ordinal))
            ?? BackupLineage.From(source, known).FindNewest(found ?? [])
            ?? found?.LastOrDefault(one => one.Source == source && !one.IsIncomplete);
        return present is null ? known with { Snapshot = null, SnapshotTime = null, MissingSnapshot = expected }
            : known with
            {
                Snapshot = present.ShortId, SnapshotTime = present.Time, Node = present.Node, MissingSnapshot = null,
                Error = known.MissingSnapshot is null ? known.Error : null,
            };
    }
}
