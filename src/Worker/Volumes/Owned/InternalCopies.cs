using Orchestrator.Linux;
using Orchestrator.Shared.Volumes;
using Orchestrator.Worker.Volumes.Plan;

namespace Orchestrator.Worker.Volumes.Owned;

/// <summary>A copy of an owned volume that no container can mount.</summary>
/// <param name="Kind">See <see cref="VolumeCopyNames"/>.</param>
/// <param name="IsInUse">The node's role in the volume needs it.</param>
internal sealed record InternalCopy(string Volume, string Kind, string Folder, DateTimeOffset Modified, bool IsInUse)
{
    internal string Name => VolumeCopyNames.Internal(Volume, Kind);
}

/// <summary>Lists and removes a host's internal copies. It reads the disk, so it also finds those that no record names.</summary>
internal sealed class InternalCopies(VolumeStore store, string root)
{
    internal IReadOnlyList<InternalCopy> List() => Path.Combine(root, OwnedVolumeFolder.Parent) is var parent && Directory.Exists(parent)
        ? [.. FileTree.Names(parent).Order(StringComparer.Ordinal).SelectMany(ListFor)]
        : [];

    internal InternalCopy? Find(string name) =>
        VolumeCopyNames.ParseInternal(name) is var (volume, kind) && VolumeRequestPlan.IsName(volume)
            ? ListFor(volume).FirstOrDefault(copy => copy.Kind == kind)
            : null;

    /// <exception cref="VolumeException">The copy is in use, or gone.</exception>
    internal async Task RemoveAsync(RemovalOrder order)
    {
        var copy = Find(order.Name) ?? throw VolumeException.NotFound(order.Name);
        var grave = Path.Combine(root, VolumeFolder.GonePrefix + VolumeStore.GenerateName());
        var released = new TaskCompletionSource();
        try
        {
            // A new role takes effect only after one of the volume's operations.
            await store.LockAsync(copy.Volume, released.Task, CancellationToken.None);
            if ((Find(copy.Name) ?? throw VolumeException.NotFound(copy.Name)).IsInUse)
                throw new VolumeException(VolumeFault.Conflict, $"remove {copy.Name}: volume is in use - {ExplainUse(copy)}");
            VolumeException.Guard($"remove {copy.Name}", () =>
            {
                Directory.Move(copy.Folder, grave);
                FileOps.SyncDirectory(root);
            });
        }
        finally
        {
            released.SetResult();
        }

        VolumeException.Guard($"remove {copy.Name}", () => FileTree.Delete(grave));
    }

    private static string ExplainUse(InternalCopy copy) => copy.Kind switch
    {
        VolumeCopyNames.Received => $"it is a standby copy or a move's target: lower the \"copies\" of {copy.Volume}, or cancel its move",
        VolumeCopyNames.Verifying => "a test restore writes it, and deletes it at its end",
        VolumeCopyNames.BackupBase or VolumeCopyNames.BackupCache =>
            $"the next backup reads it: remove the \"backup\" of {copy.Volume} first",
        _ => $"it is about to become volume {copy.Volume}",
    };

    private IEnumerable<InternalCopy> ListFor(string volume) =>
        from copy in store.OwnedFolderOf(volume).Copies
        where Directory.Exists(copy.Path)
        let guard = store.Guards.GetValueOrDefault(volume)
        select new InternalCopy(
            volume, copy.Kind, copy.Path, new(Directory.GetLastWriteTimeUtc(copy.Path)),
            guard is not null && (!VolumeCopyNames.IsForBackups(copy.Kind) || guard.HasBackups));
}
