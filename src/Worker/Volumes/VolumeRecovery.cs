using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Volumes.Plan;

namespace Orchestrator.Worker.Volumes;

/// <summary>Reads the volumes that an earlier daemon left on the disk, and removes what a crash left.</summary>
internal sealed class VolumeRecovery(string root, ILogger log)
{
    /// <summary>The file system's own, if the volumes have a disk to themselves. No volume can have this name.</summary>
    private const string LostAndFound = "lost+found";

    /// <summary>Returns the volumes. Removes those whose creation or removal was interrupted.</summary>
    internal IReadOnlyList<VolumeEntry> Run()
    {
        Directory.CreateDirectory(root);
        using (var folder = FileOps.OpenDirectory(root))
            FileOps.ChangeMode(folder, ".", 0x1c0); // 0700, because the modes of a volume's files are meant for its containers
        new VolumePins(root).Clear();
        var found = new List<VolumeEntry>();
        foreach (var folder in Directory.GetDirectories(root))
        {
            var name = Path.GetFileName(folder);
            if (name.StartsWith(VolumeFolder.NewPrefix, StringComparison.Ordinal)
                || name.StartsWith(VolumeFolder.GonePrefix, StringComparison.Ordinal))
                RemoveLeftover(folder);
            else if (!name.StartsWith('.') && name != LostAndFound && Read(name) is { } entry)
                found.Add(entry);
        }

        return found;
    }

    /// <summary>Unmounts a device that no running container uses.</summary>
    internal void UnmountLeftover(string data)
    {
        try
        {
            VolumeDevice.Unmount(data);
        }
        catch (IOException e)
        {
            log.VolumeWorkFailed(e, data, "unmounting what a crash left");
        }
    }

    private VolumeEntry? Read(string name)
    {
        var folder = new VolumeFolder(root, name);
        if (folder.IsForeign)
            Adopt(folder, name);
        var volume = folder.Read();
        if (volume?.Kept?.Volume == name && volume.Name != name && FinishRetiring(folder, volume.Name))
            return Read(volume.Name);
        if (volume is null || volume.Name != name)
        {
            // Without a record nobody knows whose data this is, so it is never deleted.
            log.RecordMissing(name);
            log.Failures()?.FailRecovery(name, $"volume {name} is not available: its record volume.json is missing or unreadable. Its data is kept in its folder _data");
            return null;
        }

        try
        {
            folder.FinishFilling();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            log.VolumeWorkFailed(e, name, "moving copied image content into it");
        }

        return new VolumeEntry(folder) { Volume = volume };
    }

    /// <summary>A former copy got its new name in its record, and a crash came before its folder got it.</summary>
    private bool FinishRetiring(VolumeFolder folder, string name)
    {
        try
        {
            folder.MoveTo(new VolumeFolder(root, name));
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            log.VolumeWorkFailed(e, name, "renaming its folder");
            return false;
        }
    }

    private void Adopt(VolumeFolder folder, string name)
    {
        var problems = new List<Problem>();
        VolumeRequestPlan.CheckName(name, "Name", problems);
        if (problems.Count > 0)
            return;
        try
        {
            folder.Save(new StoredVolume { Name = name, Created = new DateTimeOffset(Directory.GetLastWriteTimeUtc(folder.Data)) });
            log.Adopted(name);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            log.VolumeWorkFailed(e, name, "taking over its folder");
        }
    }

    private void RemoveLeftover(string folder)
    {
        try
        {
            VolumeDevice.Unmount(folder);
            FileTree.Delete(folder);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            log.VolumeWorkFailed(e, Path.GetFileName(folder), "removing what a crash left");
        }
    }
}
