using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Backups;

/// <summary>Finds the snapshots for the restore of a volume, and of the other volumes of its tasks.</summary>
/// <param name="target">Null: the cluster does not know the volume.</param>
internal sealed class SnapshotSearch(Invocation call, RepositoryFlags repository, string volume, VolumeOverview? target)
{
    /// <summary>
    /// The source's counterpart of another volume of the target: its name differs as the source's does from the target's. That is the
    /// stack's prefix, or else a slot's suffix. Null if it has no such part.
    /// </summary>
    internal static string? FindCounterpart(string target, string source, string other)
    {
        var end = target.Reverse().Zip(source.Reverse()).TakeWhile(pair => pair.First == pair.Second).Count();
        var start = target.AsSpan().CommonPrefixLength(source);
        return end > 0 && other.StartsWith(target[..^end], StringComparison.Ordinal) ? source[..^end] + other[(target.Length - end)..]
            : start > 0 && other.EndsWith(target[start..], StringComparison.Ordinal) ? other[..^(target.Length - start)] + source[start..]
            : null;
    }

    /// <summary>An id that the volume lacks is looked for in all of the repository. The result has the name of its volume.</summary>
    internal async Task<(BackupSnapshotList List, BackupSnapshot Snapshot)> ChooseAsync(string? of, string? wanted, CancellationToken stop)
    {
        var list = await repository.ListAsync(call, volume, stop, of);
        if (of is null && wanted is not (null or SnapshotChoice.Latest) && SnapshotChoice.IsReference(wanted)
            && !list.Snapshots.Any(one => one.Id.StartsWith(wanted, StringComparison.Ordinal)))
            list = await repository.TryListAsync(call, volume, stop, id: wanted) ?? list;
        var own = list.FindLineage() ?? (of is null && target is not null ? new(target.Volume.Id) : null);
        var choice = SnapshotChoice.Make(list.Snapshots, wanted, own);
        var snapshot = choice.Snapshot ?? throw new CommandException(
            $"volume {of ?? volume} cannot be restored from {list.Repository}: {choice.Notice}. \"orch volume snapshots\" lists them");
        if (SnapshotChoice.RefuseDump(snapshot, volume, target?.Volume.IsUsed == true) is { } refusal)
            throw new CommandException(refusal);
        await call.WarnAsync(choice.Notice is { } notice ? [$"WARNING: {notice}"] : []);
        return (list, snapshot);
    }

    /// <summary>
    /// Finds, for each other volume of the same tasks, the snapshot with the time of <paramref name="chosen"/>. Prints a warning for a
    /// volume whose snapshots all have other times. Returns null if no volume has a matching snapshot.
    /// </summary>
    internal async Task<IReadOnlyList<RestorePart>?> FindOthersAsync(BackupSnapshot chosen, CancellationToken stop)
    {
        var parts = new List<RestorePart>();
        foreach (var other in target?.Group ?? [])
        {
            var source = chosen.Volume == volume ? other : FindCounterpart(volume, chosen.Volume, other);
            if (source is null || await repository.TryListAsync(call, other, stop, source) is not { Snapshots: [_, ..] all })
                continue;
            if (all.FirstOrDefault(one => one.Time == chosen.Time && !one.IsDump) is { } same)
                parts.Add(new(other, same.Id, source == other ? null : source));
            else
                await call.WarnAsync(
                    [$"WARNING: volume {other} of the same tasks is not changed: {source} has no snapshot from that point in time"]);
        }

        return parts.Count == 0 ? null : parts;
    }
}
