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
    private SafeFileHandle? stampFile;
    private ChunkWriter? stamps;
    private int blocks;
    private long holes, length;
    private bool isInFile;

    internal ManifestWriter(ManifestFolder folder)
    {
        (this.folder, path, digest) = (folder, folder.PathOf(Guid.NewGuid().ToString("N")), new(folder.Key));
        file = Create(path);
        entries = new((bytes, _) => Import(bytes.Span));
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
        stamp?.Write(stamps ??= ChunkWriter.ToFile(stampFile = Create(path + ManifestFolder.StampSuffix)));
    }

    internal void AddBlock(UInt128 hash)
    {
        if (holes > 0)
            entries.WriteNumber((holes << 1) | 1);
        holes = 0;
        run[blocks++] = hash;
        if (blocks == run.Length)
            EndRun();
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
        return folder.Add(path, digest.GetCurrentHashAsUInt128());
    }

    public void Dispose()
    {
        file.Dispose();
        stampFile?.Dispose();
        File.Delete(path);
        File.Delete(path + ManifestFolder.StampSuffix);
    }

    private static SafeFileHandle Create(string path) => File.OpenHandle(path, FileMode.CreateNew, FileAccess.Write);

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
