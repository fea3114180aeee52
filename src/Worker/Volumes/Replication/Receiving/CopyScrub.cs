using System.Runtime.InteropServices;
using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication.Format;
using Orchestrator.Worker.Volumes.Replication.Reading;

namespace Orchestrator.Worker.Volumes.Replication.Receiving;

/// <summary>
/// Compares a received copy's disk with its manifest, and records damage. It can pause at any block, and goes on from that path and block
/// with the manifest of a later copy.
/// </summary>
internal sealed class CopyScrub(CopyFolder folder)
{
    /// <summary>Opening a file that is not cached takes as long as reading so many bytes.</summary>
    private const int OpenBytes = 64 << 10;

    private string[] pausedAt = [];
    private long pausedBlock;
    private UInt128? beganWith;

    /// <summary>The digest of the last copy that it has read from the first block to the last, and found intact.</summary>
    internal UInt128? Verified { get; private set; }

    /// <summary>After a pause, the status of so many further entries is still compared.</summary>
    internal int StatusLookahead { get; init; }

    /// <summary>The blocks of a file with an earlier ctime, in nanoseconds, are not read.</summary>
    internal long ChangedSince { get; init; } = long.MinValue;

    /// <summary>Returns false after a pause, and true at the end of the tree or at the first damage.</summary>
    /// <param name="pauses">Gets the bytes that were read since its last call.</param>
    internal bool Run(Func<int, bool> pauses, CancellationToken cancel)
    {
        if (folder.Record.Digest is not { } digest)
            return true; // the next copy reads all of it
        using var manifest = folder.Manifests.Find(digest);
        using var walker = new PrefetchingWalker(folder.Data, folder.Root);
        beganWith = pausedAt is [] || beganWith == digest ? digest : null;
        string? damage;
        try
        {
            damage = manifest is null ? "the list of its files"
                : Compare(walker, manifest.Read(), pauses, cancel)
                    ?? (pausedAt is [] ? CopyCheck.FindDifference(folder, manifest, checkedBefore: 0, cancel) : null);
        }
        catch (LinuxException e) when (e.Errno == Errno.EIO)
        {
            damage = $"/{walker.Path}";
        }

        if (damage is not null)
        {
            folder.Save(folder.Record with { Digest = null, Damage = ReplicationException.Printable(damage) });
            pausedAt = [];
        }
        else if (pausedAt is [])
        {
            Verified = beganWith;
        }

        return pausedAt is [];
    }

    /// <summary>Returns the first damaged path; null if there is none.</summary>
    private string? Compare(PrefetchingWalker walker, ManifestCursor expected, Func<int, bool> pauses, CancellationToken cancel)
    {
        using var hasher = new BlockHasher(folder.Record.Key);
        var (path, from, lookahead) = (new List<string>(), pausedAt, StatusLookahead);
        for (pausedAt = []; expected.Entry is { } entry && (pausedAt is [] || lookahead-- > 0); expected.MoveNext())
        {
            cancel.ThrowIfCancellationRequested();
            path.RemoveRange(entry.Depth, path.Count - entry.Depth);
            path.Add(entry.Name);
            if (!walker.MoveNext() || expected.Match(walker.Depth, walker.Name) is null
                || (entry.Kind != TreeEntry.HardLink && !entry.Matches(walker.Status)))
                return $"/{string.Join('/', path.Skip(1))}";
            var order = CollectionsMarshal.AsSpan(path).SequenceCompareTo(from, StringComparer.Ordinal);
            if (entry.Kind != FileKind.Regular || order < 0 || pausedAt is not [] || walker.Status.Changed < ChangedSince)
                continue;
            var first = order == 0 ? Math.Min(pausedBlock, entry.Size / BlockList.BlockBytes) : 0;
            var rest = entry.Size - (first * BlockList.BlockBytes);
            expected.Blocks.Skip(first);
            foreach (var run in ContentCheck.ReadEnd(walker, hasher, rest))
            {
                cancel.ThrowIfCancellationRequested();
                if (!ContentCheck.IsIntact(run, rest, expected.Blocks, folder.Record.Key))
                    return $"/{walker.Path}";
                if (!pauses(Math.Max(run.Data.Length, OpenBytes)))
                    continue;
                (pausedAt, pausedBlock) = ([.. path], first + run.First + run.Count);
                if (pausedBlock == BlockList.Count(entry.Size))
                    pausedAt = [.. path, ""]; // sorts just after the file
                break;
            }
        }

        return null;
    }
}
