using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication.Format;

namespace Orchestrator.Worker.Volumes.Replication.Reading;

/// <summary>An entry that a scan has found.</summary>
/// <param name="Bytes">Its part of the volume's size.</param>
/// <param name="IsShared">Later entries may be hard links to it.</param>
/// <param name="Content">Valid until the next entry. Null for a regular file whose blocks are those of the former manifest.</param>
internal readonly record struct ScannedEntry(
    TreeEntry Entry, FileStamp Stamp, Timespec Accessed, long Bytes, bool IsShared, FileContent? Content = null)
{
    /// <summary>Reads a recorded scan, which ends with <see cref="TreeEntry.WriteEnd"/>.</summary>
    internal static IEnumerable<ScannedEntry> ReadAll(ChunkReader input, Func<ChunkReader, FileContent> readContent)
    {
        while (TreeEntry.Read(input) is { } entry)
        {
            yield return new(
                entry, FileStamp.Read(input), input.ReadTimespec(), input.ReadNumber(), input.ReadFlag(),
                input.ReadFlag() ? readContent(input) : null);
        }
    }

    /// <summary>If the entry has content, the caller then writes where that is kept.</summary>
    internal void Write(ChunkWriter output)
    {
        Entry.Write(output);
        Stamp.Write(output);
        output.WriteTimespec(Accessed);
        output.WriteNumber(Bytes);
        output.WriteFlag(IsShared);
        output.WriteFlag(Content is not null);
    }
}
