using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Engine.ProjectFiles;

/// <summary>An entry of a trial's copy before its tasks ran.</summary>
/// <param name="IsShared">The volume had the same inode under this name.</param>
internal sealed record BaselineEntry(ulong Inode, uint Uid, uint Gid, uint Mode, bool IsShared)
{
    /// <summary>The copy still has the file that it shared, so every change of it has reached the volume's already.</summary>
    internal bool IsStillShared(FileStatus status) => IsShared && Inode == status.Inode;
}

/// <summary>The base of a three-way merge: it tells what the tasks of a trial have changed from what those that serve have.</summary>
internal sealed record TrialBaseline(IReadOnlyDictionary<string, BaselineEntry> Entries)
{
    internal static TrialBaseline Take(FolderTree copy, FolderTree volume)
    {
        var entries = new Dictionary<string, BaselineEntry>(StringComparer.Ordinal);
        foreach (var (name, status) in copy.Walk(""))
            entries[name] = new(status.Inode, status.Uid, status.Gid, status.Permissions, volume.Status(name)?.Inode == status.Inode);
        return new(entries);
    }

    /// <summary>A copy that release 0.14.0 has made has none, so only its new and written files pass to the volume.</summary>
    internal static TrialBaseline Load(string path)
    {
        var entries = new Dictionary<string, BaselineEntry>(StringComparer.Ordinal);
        if (!File.Exists(path))
            return new(entries);
        using var file = new BinaryReader(File.OpenRead(path));
        for (var left = file.ReadInt32(); left > 0; left--)
        {
            var name = file.ReadString();
            entries[name] = new(file.ReadUInt64(), file.ReadUInt32(), file.ReadUInt32(), file.ReadUInt32(), file.ReadBoolean());
        }

        return new(entries);
    }

    internal void Save(string path)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        writer.Write(Entries.Count);
        foreach (var (name, entry) in Entries)
        {
            writer.Write(name);
            writer.Write(entry.Inode);
            writer.Write(entry.Uid);
            writer.Write(entry.Gid);
            writer.Write(entry.Mode);
            writer.Write(entry.IsShared);
        }

        AtomicFile.Replace(path, bytes.ToArray());
    }
}
