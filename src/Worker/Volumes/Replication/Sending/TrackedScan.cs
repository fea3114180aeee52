using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication.Format;
using Orchestrator.Worker.Volumes.Replication.Reading;
using Orchestrator.Worker.Volumes.Replication.Tracking;

namespace Orchestrator.Worker.Volumes.Replication.Sending;

/// <summary>
/// A scan that is recorded during a freeze and read after it, with the written blocks in a spool. Rounds before the freeze fill the spool,
/// each with the writes during the one before. So the freeze depends neither on the manifest's size nor on the receiver's speed.
/// </summary>
internal sealed class TrackedScan : IDisposable
{
    private const int MaxRounds = 5;
    private const long SmallRoundBytes = 256 << 10;

    private readonly SourceVolume volume;
    private readonly TreeManifest basis;
    private readonly CopyWrites writes;
    private readonly BlockSpool spool;
    private readonly SafeFileHandle entries;
    private readonly ChunkWriter output;

    /// <summary>The files of the last round, and the writes to them since.</summary>
    private (Dictionary<ulong, SpooledFile> Files, WriteLog? Log) last = ([], null);

    private long roundBytes;

    internal TrackedScan(SourceVolume volume, TreeManifest basis, CopyWrites writes)
    {
        (this.volume, this.basis, this.writes) = (volume, basis, writes);
        (spool, entries) = (new(volume), UnnamedFile.Create(volume.Work));
        output = ChunkWriter.ToFile(entries);
    }

    /// <summary>Makes rounds while the writers run, until one is small or they stop shrinking.</summary>
    internal void Prepare(CancellationToken cancel)
    {
        for (var (round, before) = (0, long.MaxValue); round < MaxRounds; (round, before) = (round + 1, roundBytes))
        {
            RunRound(cancel);
            if (roundBytes <= SmallRoundBytes || roundBytes > before / 4 * 3)
                return;
        }
    }

    /// <summary>The work of the freeze.</summary>
    internal void Record(CancellationToken cancel)
    {
        using var logs = writes.Consult();
        using var scanner = volume.Scanner(ScanMode.Still, logs);
        roundBytes = 0;
        foreach (var found in scanner.Scan(basis, cancel))
        {
            found.Write(output);
            if (found.Content is not null)
                WriteExtents(Spool(found, cancel).Extents);
        }
    }

    internal IEnumerable<ScannedEntry> Read()
    {
        TreeEntry.WriteEnd(output);
        output.Flush();
        spool.Flush();
        return ScannedEntry.ReadAll(ChunkReader.FromFile(entries, "the list of the spooled files"), ReadExtents);
    }

    public void Dispose()
    {
        last.Log?.Dispose();
        entries.Dispose();
        spool.Dispose();
    }

    private void RunRound(CancellationToken cancel)
    {
        using var logs = writes.Watch();
        using var scanner = volume.Scanner(ScanMode.Unstamped, logs);
        var files = new Dictionary<ulong, SpooledFile>();
        roundBytes = 0;
        foreach (var found in scanner.Scan(basis, cancel))
        {
            if (found.Content is { IsTracked: true })
                files[found.Stamp.Inode] = Spool(found, cancel);
            else if (found.Content is not null)
                Count(found.Bytes); // the freeze has to read it
        }

        spool.Flush();
        last.Log?.Dispose();
        last = (files, logs.TakeLog());
    }

    private SpooledFile Spool(in ScannedEntry found, CancellationToken cancel)
    {
        var (content, size, inode) = (found.Content!, found.Entry.Size, found.Stamp.Inode);

        // The gaps of a partial file stand for the manifest's blocks, which a file that has been renamed since no longer has.
        if (content.IsTracked && last.Files.TryGetValue(inode, out var held) && (!held.IsPartial || content.Extents is not null)
            && last.Log?.Find(inode, held.Size, size) is { } written)
        {
            var newer = Copy(content.File, [.. content.FindExtents(written.Ranges(size), size)], cancel);
            return new(size, BlockSpool.Overlay(held.Extents, newer, size), held.IsPartial);
        }

        return new(size, Copy(content.File, [.. content.ExtentsToRead(size)], cancel), content.Extents is not null);
    }

    private List<FileExtent> Copy(SafeFileHandle file, List<FileExtent> extents, CancellationToken cancel)
    {
        foreach (var extent in extents)
            Count(extent.Source is null ? 0 : extent.Length);
        for (var i = 0; i < extents.Count; i++)
        {
            cancel.ThrowIfCancellationRequested();
            extents[i] = spool.Add(file, extents[i]);
        }

        return extents;
    }

    private void Count(long bytes)
    {
        roundBytes += bytes;
        if (roundBytes > volume.Limits.MaxRoundBytes)
            throw new ReplicationException($"more data in {volume.Data} has changed than expected; copy again") { IsWorthRetrying = true };
    }

    private void WriteExtents(List<FileExtent> extents)
    {
        output.WriteNumber(extents.Count);
        foreach (var (offset, length, source) in extents)
        {
            output.WriteNumber(offset);
            output.WriteNumber(length);
            output.WriteNumber(source ?? -1);
        }
    }

    private FileContent ReadExtents(ChunkReader input)
    {
        var extents = new List<FileExtent>();
        for (var left = input.ReadNumber(); left > 0; left--)
            extents.Add(new(input.ReadNumber(), input.ReadNumber(), input.ReadNumber() is >= 0 and var source ? source : null));
        return new(spool.File, 0) { Extents = extents };
    }

    private sealed record SpooledFile(long Size, List<FileExtent> Extents, bool IsPartial);
}
