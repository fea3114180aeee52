using System.IO.Hashing;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;

namespace Orchestrator.Worker.Volumes.Replication.Format;

/// <summary>Writes a <see cref="TreeManifest"/>. The bytes depend only on the entries and blocks, not on the calls that add them.</summary>
internal sealed class ManifestWriter : IDisposable
{
    private readonly ManifestFolder folder;
    private readonly string path;
    private readonly SafeFileHandle file;
    private readonly XxHash128 digest;
    private readonly ChunkWriter entries;
    private readonly UInt128[] run = new UInt128[256];
    private SafeFileHandle? stampFile, outlineFile;
    private ChunkWriter? stamps, outline;
    private int blocks;
    private long holes, length;
    private bool isInFile;

    internal ManifestWriter(ManifestFolder folder)
    {
        (this.folder, path, digest) = (folder, folder.PathOf(Guid.NewGuid().ToString("N")), new(folder.Key));
        file = folder.IsReadOnly ? CurrentProcess.MemoryFile("manifest") : Create(path);
        entries = folder.IsReadOnly ? new((bytes, _) => digest.Append(bytes.Span)) : new((bytes, _) => Import(bytes.Span));
    }

    internal long Key => folder.Key;

    /// <summary>Adds bytes that <see cref="TreeManifest.Export"/> gave.</summary>
    internal void Import(ReadOnlySpan<byte> bytes)
    {
        FileBlocks.Write(file, bytes, length);
        digest.Append(bytes);
        length += bytes.Length;
    }

    /// <summary>Adds an entry. Either all entries of a manifest have a stamp, or none.</summary>
    internal void Add(TreeEntry entry, FileStamp? stamp = null)
    {
        EndFile();
        entry.Write(entries);
        isInFile = entry.Kind == FileKind.Regular;
        if (folder.IsReadOnly)
            return;
        stamp?.Write(stamps ??= ChunkWriter.ToFile(stampFile = Create(path + ManifestFolder.StampSuffix)));

        // Only a sender knows inodes, and only a sender scans in a freeze.
        if (entry.Depth == 0 && stamp is { Inode: not 0 })
            outline = ChunkWriter.ToFile(outlineFile = Create(path + ManifestFolder.OutlineSuffix));
        if (outline is null)
            return;
        entry.Write(outline);
        outline.WriteNumber(entries.Position);
    }

    internal void AddBlock(UInt128 hash)
    {
        EndHoles();
        run[blocks++] = hash;
        if (blocks == run.Length)
            EndRun();
    }

    /// <summary>Takes hashes from another manifest.</summary>
    internal void AddBlocks(ChunkReader hashes, long count)
    {
        EndHoles();
        while (count > 0)
        {
            var taken = (int)Math.Min(count, run.Length - blocks);
            hashes.Read(MemoryMarshal.AsBytes(run.AsSpan(blocks, taken)));
            (blocks, count) = (blocks + taken, count - taken);
            if (blocks == run.Length)
                EndRun();
        }
    }

    internal void AddHoles(long count)
    {
        EndRun();
        holes += count;
    }

    /// <summary>Stores the manifest under its digest.</summary>
    internal TreeManifest Finish()
    {
        EndFile();
        if (entries.Position > 0)
            TreeEntry.WriteEnd(entries);
        entries.Flush();
        stamps?.Flush();
        if (outline is not null)
            TreeEntry.WriteEnd(outline);
        outline?.Flush();
        return folder.IsReadOnly
            ? new(KernelFile.Open(FileOps.PathOf(file), KernelFile.ReadOnly), stamps: null, outline: null, digest.GetCurrentHashAsUInt128())
            : folder.Add(path, digest.GetCurrentHashAsUInt128());
    }

    public void Dispose()
    {
        file.Dispose();
        stampFile?.Dispose();
        outlineFile?.Dispose();
        if (folder.IsReadOnly)
            return; // a frozen file system also holds up the deletion of a file that does not exist
        File.Delete(path);
        File.Delete(path + ManifestFolder.OutlineSuffix);
        File.Delete(path + ManifestFolder.StampSuffix);
    }

    private static SafeFileHandle Create(string path) => File.OpenHandle(path, FileMode.CreateNew, FileAccess.Write);

    private void EndHoles()
    {
        if (holes > 0)
            entries.WriteNumber((holes << 1) | 1);
        holes = 0;
    }

    private void EndRun()
    {
        if (blocks == 0)
            return;
        entries.WriteNumber(blocks << 1);
        entries.Write(MemoryMarshal.AsBytes(run.AsSpan(0, blocks))); // both of orch's architectures are little-endian
        blocks = 0;
    }

    private void EndFile()
    {
        EndRun();
        if (isInFile)
            entries.WriteNumber(0);
        (holes, isInFile) = (0, false);
    }
}
