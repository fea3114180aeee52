using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;

namespace Orchestrator.Worker.Volumes.Replication.Format;

/// <summary>
/// A file that lists a tree: every <see cref="TreeEntry"/>, and after a regular file its <see cref="BlockList"/>. Equal trees have equal
/// bytes, so the file's hash is the digest of the tree. The sender has a second file, with a <see cref="FileStamp"/> for each entry,
/// and a third, the outline, with each entry and its position.
/// </summary>
internal sealed class TreeManifest(SafeFileHandle entries, SafeFileHandle? stamps, SafeFileHandle? outline, UInt128 digest) : IDisposable
{
    private const string Subject = "the list of the copy's files";

    internal UInt128 Digest => digest;

    internal ManifestCursor Read() => new(Reader(entries), Reader(stamps));

    /// <summary>For a reader that needs no blocks. Its cost does not grow with the files' sizes.</summary>
    internal ManifestCursor ReadOutline() => outline is null ? Read() : new(Reader(outline), Reader(stamps), isOutline: true);

    /// <param name="position">A <see cref="ManifestCursor.Position"/>.</param>
    internal BlockList BlocksAt(long position) => new(ChunkReader.FromFile(entries, Subject).Seek(position));

    /// <summary>Passes on the file's bytes in parts.</summary>
    internal void Export(Action<ReadOnlySpan<byte>> take)
    {
        var buffer = new byte[ChunkWriter.FileChunkBytes];
        for (var offset = 0L; FileBlocks.Read(entries, buffer, offset) is > 0 and var count; offset += count)
            take(buffer.AsSpan(0, count));
    }

    internal void Sync() => FileOps.Sync(entries, Subject);

    public void Dispose()
    {
        entries.Dispose();
        stamps?.Dispose();
        outline?.Dispose();
    }

    private static ChunkReader? Reader(SafeFileHandle? file) => file is null ? null : ChunkReader.FromFile(file, Subject);
}

/// <summary>Reads a manifest from its first entry on, in step with another listing of the same order.</summary>
internal sealed class ManifestCursor
{
    private readonly ChunkReader? entries, stamps;
    private readonly bool isOutline;

    /// <param name="entries">Null for a manifest without entries.</param>
    internal ManifestCursor(ChunkReader? entries, ChunkReader? stamps, bool isOutline = false)
    {
        (this.entries, this.stamps, this.isOutline) = (entries, stamps, isOutline);
        MoveNext();
    }

    /// <summary>Null after the last one.</summary>
    internal TreeEntry? Entry { get; private set; }

    internal FileStamp Stamp { get; private set; }

    internal BlockList Blocks { get; private set; } = new(null);

    /// <summary>The position of the entry's blocks. It identifies the entry on both nodes.</summary>
    internal long Position { get; private set; }

    /// <summary>
    /// Whether the entry comes before the other listing's next one. Both have passed the same directories, so a deeper entry is in a
    /// directory that the other listing has left, and entries of the same depth have the same parent.
    /// </summary>
    internal bool IsBefore(int depth, string name) =>
        Entry is { } entry && (entry.Depth > depth || (entry.Depth == depth && string.CompareOrdinal(entry.Name, name) < 0));

    /// <summary>The entry, if it is the other listing's next one.</summary>
    internal TreeEntry? Match(int depth, string name) => Entry is { } entry && entry.Depth == depth && entry.Name == name ? entry : null;

    internal void MoveNext()
    {
        Blocks.SkipRest();
        Entry = entries is null ? null : TreeEntry.Read(entries);
        Stamp = Entry is null || stamps is null ? default : FileStamp.Read(stamps);
        Position = Entry is null ? long.MaxValue : isOutline ? entries!.ReadNumber() : entries!.Position;
        Blocks = new(Entry?.Kind == FileKind.Regular && !isOutline ? entries : null);
    }

    /// <summary>Passes the entry and everything below it.</summary>
    internal void SkipSubtree(Action<ManifestCursor>? visit = null)
    {
        var depth = Entry!.Depth;
        do
        {
            visit?.Invoke(this);
            MoveNext();
        }
        while (Entry?.Depth > depth);
    }
}
