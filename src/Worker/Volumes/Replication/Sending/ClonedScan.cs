using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication.Format;
using Orchestrator.Worker.Volumes.Replication.Reading;

namespace Orchestrator.Worker.Volumes.Replication.Sending;

/// <summary>
/// A scan that is recorded during a freeze and read after it. The files that may have changed are cloned one after another into one file
/// without a name, so a crash leaves nothing behind.
/// </summary>
internal sealed class ClonedScan(SourceVolume volume) : IDisposable
{
    /// <summary>More than a block, because xfs reserves 128 KiB around a clone's end, and reports those as data of the next one.</summary>
    private const long Alignment = 1 << 20;

    private readonly SafeFileHandle entries = UnnamedFile.Create(volume.Work), clones = UnnamedFile.Create(volume.Work);

    internal void Record(IEnumerable<ScannedEntry> scan)
    {
        var (output, end) = (ChunkWriter.ToFile(entries), 0L);
        foreach (var found in scan)
        {
            found.Write(output);
            if (found.Content is null)
                continue;
            if (found.Entry.Size > long.MaxValue - Alignment - end
                || (found.Entry.Size > 0 && !FileBlocks.TryClone(found.Content.File, clones, end)))
                throw volume.RefuseClones();
            output.WriteNumber(end);
            end += (found.Entry.Size + Alignment - 1) / Alignment * Alignment;
        }

        TreeEntry.WriteEnd(output);
        output.Flush();
    }

    internal IEnumerable<ScannedEntry> Read() =>
        ScannedEntry.ReadAll(ChunkReader.FromFile(entries, "the list of the cloned files"), input => new(clones, input.ReadNumber()));

    public void Dispose()
    {
        entries.Dispose();
        clones.Dispose();
    }
}
