using Orchestrator.Linux;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Tests.Simulation.Histories;

/// <summary>Moves, standby copies and backups as plain copies of directories. A standby lacks no write.</summary>
internal sealed class VolumeCopies(string repository)
{
    private readonly Dictionary<string, string> primaries = [];
    private readonly Dictionary<string, string?> savedImages = [];

    internal void BackUp(string volume)
    {
        FileTree.Delete(Directory.CreateDirectory($"{repository}/{volume}").FullName);
        CopyEntries(primaries[volume], $"{repository}/{volume}");
        savedImages[volume] = FolderVersion.ReadComplete(primaries[volume]);
    }

    /// <summary>Gives the directory of a new primary the data of its epoch. A backup lacks the attributes of the top folder.</summary>
    internal void Fill(OwnedVolume record, string top)
    {
        if (record.Origin.Kind == VolumeOriginKind.Restore)
        {
            CopyEntries($"{repository}/{record.Name}", top);
            FolderVersion.WriteRestored(top, savedImages[record.Name]);
        }
        else if (record.Origin.Kind is VolumeOriginKind.Move or VolumeOriginKind.Failover)
        {
            Copy(primaries[record.Name], top);
        }

        primaries[record.Name] = top;
    }

    private static void CopyEntries(string from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (var name in FileTree.Names(from))
            Copy($"{from}/{name}", $"{to}/{name}");
    }

    private static void Copy(string from, string to)
    {
        if (Directory.Exists(from))
            CopyEntries(from, to);
        else
            File.Copy(from, to);
        var status = FileOps.Status(from)!.Value;
        using var parent = FileOps.OpenDirectory(Path.GetDirectoryName(to)!);
        FileOps.ChangeOwner(parent, Path.GetFileName(to), status.Uid, status.Gid);
        FileOps.ChangeMode(parent, Path.GetFileName(to), status.Permissions);
        foreach (var attribute in ExtendedAttributes.List(from))
            ExtendedAttributes.Set(to, attribute, ExtendedAttributes.Get(from, attribute));
    }
}
