using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Volumes;
using Orchestrator.Worker.Volumes.Replication;
using Orchestrator.Worker.Volumes.SharedFolders;

namespace Orchestrator.Worker.Volumes.Owned;

/// <summary>
/// <c>DATA-ROOT/volumes/.owned/NAME</c>, which no container sees. It has the received copy, the sender's scratch folder, and the staged
/// volume: a complete volume's folder that one rename puts in place. One operation at a time.
/// </summary>
internal sealed class OwnedVolumeFolder(string volumes, string name)
{
    internal const string Parent = ".owned";

    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private readonly string root = Path.Combine(volumes, Parent, name);
    private ReceivedCopy? received;

    internal VolumeFolder Staging => new(root, "staged");

    /// <summary>Null: no data is staged.</summary>
    internal StoredVolume? Staged => !Directory.Exists(Staging.Data) ? null
        : Staging.Read() ?? throw new IOException($"the record beside {Staging.Data} is unreadable: move that folder elsewhere");

    internal bool HasCopy => Directory.Exists(CopyPath);

    internal ReceivedCopy ReceivedCopy => received ??= OpenCopy();

    /// <summary>For a reader of its mark that does not hold the received copy's lock; null until a holder has opened it.</summary>
    internal ReceivedCopy? OpenedCopy => received;

    internal SpareSpace Spare { get; init; } = SpareSpace.None;

    /// <summary>The folders that can hold as much data as the volume, each with its kind in <see cref="VolumeCopyNames"/>.</summary>
    internal IEnumerable<(string Kind, string Path)> Copies =>
    [
        (VolumeCopyNames.Received, CopyPath), (VolumeCopyNames.BackupBase, BasePath), (VolumeCopyNames.BackupCache, CachePath),
        (VolumeCopyNames.Verifying, VerifyPath), (VolumeCopyNames.Restoring, FillingPath), (VolumeCopyNames.Staged, Staging.Data),
    ];

    internal bool HasDownload => Directory.Exists(FillingPath);

    internal string WorkPath => Path.Combine(root, "work");

    private string CopyPath => Path.Combine(root, "replica");

    private string BasePath => Path.Combine(WorkPath, "snapshot");

    private string CachePath => Path.Combine(root, "cache");

    private string VerifyPath => Path.Combine(root, "verifying");

    private string FillingPath => Path.Combine(root, "filling");

    /// <summary>Returns the scratch folder of the volume's sender.</summary>
    internal string CreateWork() => Directory.CreateDirectory(Create(WorkPath)).FullName;

    /// <summary>Stages the received copy's data as this volume.</summary>
    internal void StageReceived(StoredVolume volume)
    {
        Staging.Prepare(volume);
        if (volume.Kept is null)
            ReceivedCopy.Promote(Staging.Data);
        else
            ReceivedCopy.Salvage(Staging.Data);
        new GfidIndex(ReceivedCopy.Folder.Data).MoveBeside(Staging.Data);
        DeleteCopyFolder();
    }

    /// <summary>Stages a kept copy with its own record, so that it is kept again if the epoch passes.</summary>
    internal void StageKept(VolumeFolder kept)
    {
        Invariant.Assert(Staged is null, "staged data is never replaced");
        Delete(Create(Path.GetDirectoryName(Staging.Data)!));
        kept.MoveTo(Staging);
    }

    /// <summary>Lets a restore fill an empty folder, and makes that durable. After a failure, no part of it is left.</summary>
    internal async Task DownloadAsync(Func<string, Task> fill)
    {
        try
        {
            await fill(CreateEmpty(FillingPath));
            await Task.Run(() => FileOps.SyncFileSystem(FillingPath));
        }
        catch
        {
            await DeleteDownloadAsync();
            throw;
        }
    }

    /// <summary>Stages the downloaded data as this volume.</summary>
    internal void StageDownload(StoredVolume volume)
    {
        Staging.Prepare(volume);
        FileOps.Rename(FillingPath, Staging.Data);
        FileOps.SyncDirectory(Path.GetDirectoryName(Staging.Data)!);
        FileOps.SyncDirectory(root);
    }

    internal Task DeleteDownloadAsync() => DeleteAsync(FillingPath);

    /// <summary>Lets a test restore use an empty folder.</summary>
    internal async Task InScratchAsync(Func<string, Task> use)
    {
        try
        {
            await use(CreateEmpty(VerifyPath));
        }
        finally
        {
            await DeleteScratchAsync();
        }
    }

    internal Task DeleteScratchAsync() => DeleteAsync(VerifyPath);

    /// <summary>Returns the folder of restic's cache.</summary>
    internal string CreateCache() => Directory.CreateDirectory(Create(CachePath)).FullName;

    internal Task DeleteCacheAsync() => DeleteAsync(CachePath);

    internal Task DeleteBaseAsync() => DeleteAsync(BasePath);

    internal void DeleteReceived(CopyConfirmation confirmation)
    {
        confirmation.AssertIsFor(VolumeCopyNames.Internal(name, VolumeCopyNames.Received));
        DeleteCopyFolder();
    }

    internal void DeleteEmptyCopy()
    {
        Invariant.Assert(!ReceivedCopy.HasFiles, "a received copy with files is deleted only with a confirmation");
        DeleteCopyFolder();
    }

    /// <summary>Deletes what the primary keeps for its next copy and its next backup.</summary>
    internal void DeleteWork()
    {
        Delete(WorkPath);
        Delete(CachePath);
    }

    /// <summary>Deletes the folder, which must have neither a received copy nor staged data.</summary>
    internal void Delete()
    {
        Invariant.Assert(!HasCopy && Staged is null, "a folder with data is never deleted");
        Delete(root);
    }

    private void DeleteCopyFolder()
    {
        ReceivedCopy.Delete();
        received = null;
        Delete(CopyPath);
    }

    private ReceivedCopy OpenCopy()
    {
        var opened = ReceivedCopy.Open(Create(CopyPath), Path.Combine(volumes, Parent, ".commits"));
        opened.Folder.Spare = Spare;
        return opened;
    }

    private string CreateEmpty(string path)
    {
        Delete(path);
        return Directory.CreateDirectory(Create(path)).FullName;
    }

    /// <summary>Durably creates the parents of a path in the folder, and returns the path.</summary>
    private string Create(string path)
    {
        if (Directory.Exists(root))
            return path;
        var parent = Path.GetDirectoryName(root)!;
        Directory.CreateDirectory(parent, OwnerOnly);
        Directory.CreateDirectory(root, OwnerOnly);
        FileOps.SyncDirectory(parent);
        FileOps.SyncDirectory(volumes);
        return path;
    }

    private static Task DeleteAsync(string path) => Directory.Exists(path) ? Task.Run(() => Delete(path)) : Task.CompletedTask;

    private static void Delete(string path)
    {
        if (Directory.Exists(path))
            FileTree.Delete(path);
    }
}
