using System.Text.Json;
using Orchestrator.Linux;
using Orchestrator.Runtime.Disks;

namespace Orchestrator.Worker.Volumes;

/// <summary>
/// A volume's folder, <c>DATA-ROOT/volumes/NAME</c>. It holds the record, the data in <c>_data</c>, and image content that is still being
/// copied. The folder is renamed into place once its record is on the disk, and renamed away before anything in it is deleted. Folders
/// whose names begin with a dot are not volumes.
/// </summary>
internal sealed class VolumeFolder(string root, string name)
{
    internal const string NewPrefix = ".new-";
    internal const string GonePrefix = ".gone-";
    private const string RecordName = "volume.json", SpareName = RecordName + ".new";
    private const UnixFileMode FolderMode =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute | UnixFileMode.OtherExecute;

    /// <summary>An unfinished copy of image content. It is renamed to <see cref="Filled"/> when it is complete.</summary>
    private string Filling => Path.Combine(Folder, "filling");

    /// <summary>A complete copy of image content, whose files are being moved to <see cref="Data"/>.</summary>
    private string Filled => Path.Combine(Folder, "filled");

    private string Folder { get; } = Path.Combine(root, name);

    internal string Data => Path.Combine(Folder, "_data");

    /// <summary>
    /// For a plugin's volume: a file for each mount that the plugin counts, named after the user, with the mount's directory.
    /// </summary>
    private string MountRecords => Path.Combine(Folder, "mounted");

    internal bool Exists => Path.Exists(Folder);

    internal bool HasData => Path.Exists(Data);

    internal bool IsEmpty => !Directory.EnumerateFileSystemEntries(Data).Any();

    internal void Create(StoredVolume volume)
    {
        var next = Path.Combine(root, NewPrefix + name);
        if (Directory.Exists(next))
            FileTree.Delete(next);
        try
        {
            Directory.CreateDirectory(next, FolderMode);
            var data = Directory.CreateDirectory(Path.Combine(next, "_data"));
            using (var folder = FileOps.OpenDirectory(data.FullName))
                FileOps.ChangeMode(folder, ".", 0x1ed);
            Write(volume, Path.Combine(next, RecordName));
            FileOps.SyncDirectory(next);
            Directory.Move(next, Folder);
            FileOps.SyncDirectory(root);
        }
        catch
        {
            if (Directory.Exists(next))
                FileTree.Delete(next);
            throw;
        }
    }

    /// <summary>Frees the name of a volume whose data has vanished. A folder with anything besides the record stays.</summary>
    internal void DeleteIfOnlyRecord()
    {
        if (Directory.Exists(Folder) && FileTree.Names(Folder).All(entry => entry is RecordName or SpareName))
            Delete(new NoWrites(name));
    }

    /// <summary>Whether the folder was copied here from another host, or from Docker: it has data, and no record.</summary>
    internal bool IsForeign => Directory.Exists(Data) && !Path.Exists(Path.Combine(Folder, RecordName));

    /// <summary>Creates the folder with the record alone. The volume is complete when its data is renamed to <see cref="Data"/>.</summary>
    internal void Prepare(StoredVolume volume)
    {
        if (Path.Exists(Data))
            throw new IOException($"{Data} exists already");
        Directory.CreateDirectory(Folder, FolderMode);
        Save(volume);
        FileOps.SyncDirectory(root);
    }

    internal void MoveTo(VolumeFolder other)
    {
        Directory.Move(Folder, other.Folder);
        FileOps.SyncDirectory(Path.GetDirectoryName(other.Folder)!);
        FileOps.SyncDirectory(root);
    }

    /// <summary>Replaces the record, or makes a volume of a foreign folder.</summary>
    internal void Save(StoredVolume volume) =>
        RecordFile.Replace(Path.Combine(Folder, RecordName), Path.Combine(Folder, SpareName), VolumeJson.StoredVolume.Write(volume));

    private static void Write(StoredVolume volume, string record)
    {
        using var file = new FileStream(record, FileMode.Create, FileAccess.Write, FileShare.Read, 0);
        file.Write(VolumeJson.StoredVolume.Write(volume));
        FileOps.Sync(file.SafeFileHandle, record);
    }

    /// <summary>Null when the record is missing or unreadable.</summary>
    internal StoredVolume? Read()
    {
        try
        {
            return VolumeJson.StoredVolume.Read(File.ReadAllBytes(Path.Combine(Folder, RecordName)));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            return null;
        }
    }

    internal void RecordMount(string user, string path)
    {
        Directory.CreateDirectory(MountRecords);
        File.WriteAllText(Path.Combine(MountRecords, user), path);
    }

    internal void ForgetMount(string user)
    {
        if (Directory.Exists(MountRecords))
            File.Delete(Path.Combine(MountRecords, user));
    }

    /// <summary>The users whose mounts are recorded.</summary>
    internal IReadOnlyList<string> MountUsers() =>
        Directory.Exists(MountRecords) ? [.. Directory.GetFiles(MountRecords).Select(file => Path.GetFileName(file))] : [];

    /// <summary>The directory of a user's mount; null if the user has not mounted the volume.</summary>
    internal string? MountOf(string user) =>
        File.Exists(Path.Combine(MountRecords, user)) ? File.ReadAllText(Path.Combine(MountRecords, user)) : null;

    /// <summary>Renames the folder away, then deletes it.</summary>
    internal void Delete(DeletionProof proof)
    {
        proof.AssertIsFor(name);
        var grave = Path.Combine(root, GonePrefix + name);
        if (Directory.Exists(grave))
            FileTree.Delete(grave);
        if (!Exists)
            return; // deleted by hand
        Directory.Move(Folder, grave);
        FileOps.SyncDirectory(root);
        FileTree.Delete(grave);
    }

    /// <summary>
    /// Fills the empty data directory with all that <paramref name="fill"/> creates. If that fails, the directory stays empty.
    /// </summary>
    /// <param name="fill">Receives an empty directory. Returns false if it changed nothing, not even the directory's owner or mode.</param>
    internal void Fill(Func<string, bool> fill)
    {
        if (Directory.Exists(Filling))
            FileTree.Delete(Filling);
        Directory.CreateDirectory(Filling);
        try
        {
            if (!fill(Filling))
                return;
            FileOps.SyncFileSystem(Filling);
            Directory.Move(Filling, Filled);
        }
        finally
        {
            if (Directory.Exists(Filling))
                FileTree.Delete(Filling);
        }

        FinishFilling();
    }

    /// <summary>Moves a complete copy into the data directory, also after a crash. Files that exist there already are kept.</summary>
    internal void FinishFilling()
    {
        if (Directory.Exists(Filling))
            FileTree.Delete(Filling);
        if (FileOps.Status(Filled) is not { } status)
            return;
        MoveMissing(Filled, Data);
        CopyAttributes(Filled, status, Data);
        FileTree.Delete(Filled);
    }

    /// <summary>Moves the entries of a directory that the other one does not have.</summary>
    internal static void MoveMissing(string from, string to)
    {
        foreach (var entry in FileTree.Names(from).Where(entry => FileOps.Status(Path.Combine(to, entry)) is null))
            FileOps.Rename(Path.Combine(from, entry), Path.Combine(to, entry));
    }

    /// <summary>Gives a directory the owner, mode, extended attributes and time of another.</summary>
    internal static void CopyAttributes(string from, FileStatus status, string to)
    {
        using var folder = FileOps.OpenDirectory(to);
        FileOps.ChangeOwner(folder, ".", status.Uid, status.Gid);
        FileOps.ChangeMode(folder, ".", status.Permissions);
        foreach (var attribute in ExtendedAttributes.List(from))
        {
            if (ExtendedAttributes.Get(from, attribute) is { } value)
                ExtendedAttributes.Set(to, attribute, value);
        }

        FileOps.ChangeTime(folder, ".", status.ModifiedSeconds, status.ModifiedNanoseconds);
    }
}
