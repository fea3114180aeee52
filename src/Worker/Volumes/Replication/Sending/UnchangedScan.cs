using Orchestrator.Worker.Volumes.Replication.Format;
using Orchestrator.Worker.Volumes.Replication.Reading;
using Orchestrator.Worker.Volumes.Replication.Tracking;

namespace Orchestrator.Worker.Volumes.Replication.Sending;

/// <summary>
/// Proves by stamps and by the write log that a volume is as a manifest has it, while the writers run. Each proof covers the time from the
/// manifest to the scan's start, so that start is an instant of the manifest's data.
/// </summary>
internal static class UnchangedScan
{
    internal static bool Run(SourceVolume volume, ManifestFolder manifests, UInt128 digest, CancellationToken cancel)
    {
        try
        {
            using var manifest = manifests.FindUnchecked(digest);
            return manifest is not null && Compare(volume, manifest, manifests.Key, cancel);
        }
        catch (Exception e) when (ReplicationException.CanExplain(e))
        {
            return false; // the copy that follows meets the fault too, and reports it
        }
    }

    private static bool Compare(SourceVolume volume, TreeManifest manifest, long key, CancellationToken cancel)
    {
        using var writes = volume.Writes is null ? null : new CopyWrites(volume.Writes, key);
        using var logs = writes?.Consult();
        using var scanner = volume.Scanner(ScanMode.Unstamped, logs);
        var (expected, isProven) = (manifest.ReadOutline(), true);
        foreach (var found in scanner.Scan(manifest, cancel))
        {
            if (found.Entry != expected.Entry)
                return false;
            isProven &= found.Content is null;
            expected.MoveNext();
        }

        // The files that a freeze has read get their stamps only from a pass.
        if (!isProven)
            volume.History.RequirePass();
        return isProven && expected.Entry is null;
    }
}
