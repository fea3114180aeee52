using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication.Format;
using Orchestrator.Worker.Volumes.Replication.Reading;

namespace Orchestrator.Worker.Volumes.Replication.Sending;

/// <summary>
/// A btrfs snapshot of the data in the work folder. Its files have the inodes and ctimes of the data's, so stamps hold for both.
/// </summary>
internal sealed class SubvolumeSnapshot : IDisposable
{
    private readonly SourceVolume volume;
    private readonly SafeFileHandle data, work;
    private readonly string name;

    /// <param name="key">The received copy's key. The next copy to that received copy deletes a snapshot that a crash has left.</param>
    internal SubvolumeSnapshot(SourceVolume volume, long key)
    {
        (this.volume, name) = (volume, $"instant-{key:x16}");
        (data, work) = (FileSystems.OpenDirectory(volume.Data), FileSystems.OpenDirectory(volume.Work));
        Delete();
        FileSystems.Sync(data); // leaves less for the freeze
    }

    internal static bool IsPossible(SourceVolume volume)
    {
        using var folder = FileSystems.OpenDirectory(volume.Data);
        return FileSystems.IsSubvolume(folder);
    }

    /// <summary>A snapshot alone may miss a page that was changed again while it was being written.</summary>
    internal void Take()
    {
        FileSystems.Sync(data);
        FileSystems.CreateSnapshot(data, work, name);
    }

    internal IEnumerable<ScannedEntry> Scan(TreeManifest basis, CancellationToken cancel)
    {
        using var scanner = volume.Scanner(ScanMode.Snapshot, root: Path.Combine(volume.Work, name));
        foreach (var found in scanner.Scan(basis, cancel))
            yield return found;
    }

    public void Dispose()
    {
        using (data)
        using (work)
            Delete();
    }

    private void Delete()
    {
        if (Inodes.Status(work, name) is not null)
            FileSystems.DeleteSnapshot(work, name);
    }
}
