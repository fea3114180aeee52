using System.Globalization;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication.Format;

namespace Orchestrator.Worker.Volumes.Replication.Receiving;

/// <summary>
/// Applies one pass to a tree. It follows no link and writes only into regular files, whatever the pass says. A tree that lacks a file of
/// its manifest gives <see cref="InvalidDataException"/>.
/// </summary>
/// <param name="keptFolder">Holds a link to each kept file. It must stay until the pass is certain not to be applied again.</param>
internal sealed class TreeWriter(string root, string keptFolder) : IChangeSink, IDisposable
{
    private const uint OwnerOnly = 0x1c0;
    private const long WritebackBytes = 8 << 20;

    private readonly DirectoryStack directories = new(root);

    /// <summary>The entered directories. They get their attributes when they are left, because each new entry changes their time.</summary>
    private readonly Stack<TreeChange> entered = [];

    private readonly PendingSyncs syncs = new();
    private SafeFileHandle? kept, file;
    private bool hasUnsyncedKept;
    private TreeChange change;
    private string name = "";
    private long length, dirtyBytes;

    /// <summary>Called before each operation.</summary>
    internal Action? Step { get; init; }

    /// <summary>The path of the entry that is being written.</summary>
    internal string Path => directories.PathTo(name);

    private SafeFileHandle Parent => directories.Current ?? throw Missing(Path);

    public void Keep(string path, long number)
    {
        Step?.Invoke();
        kept ??= FileSystems.OpenDirectory(DirectoryStack.CreatePrivate(keptFolder));
        // After a crash the path may already be another file, but then the link exists.
        if (Inodes.Status(kept, KeptName(number)) is null)
            Link(path, kept, KeptName(number));
        hasUnsyncedKept = true;
    }

    public void Remove(int depth, string name)
    {
        MoveTo(depth, name);
        FileTree.Delete(Parent, name);
    }

    public void Begin(TreeChange change)
    {
        var entry = change.Entry;
        MoveTo(entry.Depth, entry.Name);
        (this.change, length, dirtyBytes) = (change, 0, 0);
        if (entry.Kind == FileKind.Regular)
            file = OpenFile();
        else if (entry.Kind == FileKind.Directory)
            Enter();
        else
            CreateOther(entry);
    }

    public void Write(long block, ReadOnlySpan<byte> data)
    {
        Step?.Invoke();
        FileBlocks.Write(file!, data, block * BlockList.BlockBytes);
        length = Math.Max(length, (block * BlockList.BlockBytes) + data.Length);
        syncs.SyncEarly(directories.Root);
        dirtyBytes += data.Length;
        if (dirtyBytes < WritebackBytes)
            return;
        FileBlocks.StartWriteback(file!);
        dirtyBytes = 0;
    }

    public void Punch(long block, long count)
    {
        Step?.Invoke();
        var offset = block * BlockList.BlockBytes;
        FileBlocks.PunchHole(file!, offset, Math.Min(count, (long.MaxValue - offset) / BlockList.BlockBytes) * BlockList.BlockBytes);
    }

    /// <summary>Gives the current file the blocks of another one. False if the file system cannot do that.</summary>
    internal bool TryClone(SafeFileHandle source)
    {
        length = -1;
        return FileBlocks.TryClone(source, file!, 0);
    }

    public void End()
    {
        Step?.Invoke();
        if (file is null)
            return;
        if (length != change.Entry.Size)
            FileBlocks.SetLength(file, change.Entry.Size);
        SetAttributes(file, change);
        syncs.Add(file);
        file = null;
    }

    internal void EndPass() => MoveTo(0, "");

    /// <summary>Makes the ended pass durable.</summary>
    internal void Sync() => syncs.Sync(directories.Root);

    public void Dispose()
    {
        file?.Dispose();
        kept?.Dispose();
        syncs.Dispose();
        directories.Dispose();
    }

    /// <summary>The owner comes first, because a new owner clears capabilities and set-id bits. An ACL sets permissions too.</summary>
    private static void SetAttributes(SafeFileHandle target, in TreeChange wanted)
    {
        Inodes.SetOwner(target, wanted.Entry.Uid, wanted.Entry.Gid);
        wanted.Entry.Attributes.ApplyTo(target);
        if (wanted.Entry.Kind != FileKind.Symlink)
            Inodes.SetPermissions(target, wanted.Entry.Permissions);
        Inodes.SetTimes(target, wanted.Accessed, wanted.Entry.Modified);
    }

    private static string KeptName(long number) => number.ToString(CultureInfo.InvariantCulture);

    private InvalidDataException Missing(string path) => new($"the copy in {root} is damaged: it lacks /{path}");

    private void MoveTo(int depth, string next)
    {
        Step?.Invoke();
        if (hasUnsyncedKept)
        {
            // The links must be on the disk before the files' former names are gone from it.
            FileOps.Sync(kept!, keptFolder);
            FileOps.SyncDirectory(System.IO.Path.GetDirectoryName(keptFolder)!);
            hasUnsyncedKept = false;
        }

        name = "";
        while (entered.Count > depth)
        {
            SetAttributes(Parent, entered.Pop());
            syncs.Add(Inodes.OpenDirectory(Parent, ".") ?? throw Missing(Path));
            if (entered.Count > 0)
                directories.Leave();
        }

        name = next;
    }

    private void Enter()
    {
        if (change is { Entry.Depth: > 0, Origin: ChangeOrigin.New })
        {
            FileTree.Delete(Parent, name);
            FileOps.MakeDirectory(Parent, name, OwnerOnly);
        }

        if (change.Entry.Depth > 0 && !directories.TryEnter(name))
            throw Missing(Path);
        entered.Push(change);
    }

    private SafeFileHandle OpenFile()
    {
        if (change.Origin == ChangeOrigin.New && Inodes.Create(Parent, name) is { } created)
            return created;
        if (change.Origin != ChangeOrigin.Existing)
            FileTree.Delete(Parent, name);
        if (change.Origin == ChangeOrigin.New)
            return Inodes.Create(Parent, name) ?? throw new LinuxException("create", Errno.EEXIST);
        if (change.Origin == ChangeOrigin.Kept)
            FileOps.MakeHardLink(kept ?? throw Missing(Path), KeptName(change.Kept), Parent, name);
        using var pinned = Inodes.Pin(Parent, name);
        if (pinned is null || Inodes.Status(pinned) is not { Kind: FileKind.Regular } status)
            throw Missing(Path);
        length = status.Size;
        return Inodes.OpenPinned(pinned, FileAccess.ReadWrite);
    }

    private void CreateOther(TreeEntry entry)
    {
        FileTree.Delete(Parent, name);
        if (entry.Kind == TreeEntry.HardLink)
        {
            Link(entry.Target, Parent, name);
            return;
        }

        if (entry.Kind == FileKind.Symlink)
            FileOps.MakeSymlink(entry.Target, Parent, name);
        else
            FileOps.MakeNode(Parent, name, (uint)entry.Kind | OwnerOnly, entry.Major, entry.Minor);
        using var pinned = Inodes.Pin(Parent, name) ?? throw Missing(Path);
        SetAttributes(pinned, change);
        syncs.AddFileSystem();
    }

    private void Link(string path, SafeFileHandle toParent, string toName)
    {
        using var from = new DirectoryStack(root);
        var names = path.Split('/');
        if (!names.SkipLast(1).All(from.TryEnter) || Inodes.Status(from.Current!, names[^1]) is null or { Kind: FileKind.Directory })
            throw Missing(path);
        FileOps.MakeHardLink(from.Current!, names[^1], toParent, toName);
    }
}
