using System.Globalization;
using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication.Format;
using Orchestrator.Worker.Volumes.Replication.Reading;
using Orchestrator.Worker.Volumes.Replication.Receiving;

namespace Orchestrator.Worker.Volumes.Replication;

/// <summary>
/// The digest of a received copy's manifest with the seed of its hashes, as text. It covers every name, attribute and byte, so another node
/// can tell from it whether a tree equals the received copy.
/// </summary>
internal static class TreeFingerprint
{
    /// <summary>Null if the received copy has no manifest of its data.</summary>
    internal static string? Find(ReceivedCopy received) =>
        received.Folder.Record is { Digest: { } digest } record ? Format(record.Key, digest) : null;

    /// <param name="scratch">A folder that this call creates and deletes.</param>
    /// <param name="instant">That of the received copy. A file with a later time differs, which saves reading a large database.</param>
    internal static Task<bool> MatchesAsync(
        string tree, string scratch, string fingerprint, DateTimeOffset instant, CancellationToken cancel) =>
        BlockingWork.Start(
            () =>
            {
                if (!long.TryParse(fingerprint.Split(':')[0], NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var key))
                    return false;
                Directory.CreateDirectory(scratch);
                try
                {
                    return !HasLaterEntry(tree, scratch, instant, cancel) && Read(tree, scratch, key, cancel) == fingerprint;
                }
                finally
                {
                    FileTree.Delete(scratch);
                }
            },
            cancel);

    private static string Format(long key, UInt128 digest) => FormattableString.Invariant($"{key:x16}:{digest:x32}");

    private static bool HasLaterEntry(string tree, string scratch, DateTimeOffset instant, CancellationToken cancel)
    {
        using var walker = new TreeWalker(tree, scratch);
        while (walker.MoveNext())
        {
            cancel.ThrowIfCancellationRequested();
            if (walker.Status.Modified.Seconds > instant.ToUnixTimeSeconds() + 1)
                return true;
        }

        return false;
    }

    private static string Read(string tree, string scratch, long key, CancellationToken cancel)
    {
        using var scanner = new TreeScanner(tree, scratch, ScanMode.Verify, TimeSpan.Zero);
        using var diff = new TreeDiff(null, new ManifestFolder(scratch, key), new CopyCheck(), scratch);
        using var manifest = diff.Run(scanner, cancel);
        return Format(key, manifest.Digest);
    }
}
