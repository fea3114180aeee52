using Orchestrator.Worker.Volumes.Replication.Format;
using Orchestrator.Worker.Volumes.Replication.Reading;
using Orchestrator.Worker.Volumes.Replication.Tracking;

namespace Orchestrator.Worker.Volumes.Replication.Sending;

/// <summary>Does the work of a freeze while the writers run, to learn whether it would end in time.</summary>
internal static class FreezeTrial
{
    internal static void Read(SourceVolume volume, TreeManifest basis, CopyWrites? writes, CancellationToken cancel) =>
        volume.Freeze.Try(
            stop =>
            {
                using var logs = writes?.Consult();
                using var scanner = volume.Scanner(ScanMode.Unstamped, logs);
                using var hasher = new BlockHasher(0);
                foreach (var found in scanner.Scan(basis, stop))
                {
                    foreach (var _ in found.Content is null ? [] : hasher.Read(found.Content, found.Entry.Size))
                        stop.ThrowIfCancellationRequested();
                }
            },
            cancel);

    internal static void Clone(SourceVolume volume, TreeManifest basis, CancellationToken cancel)
    {
        using var clones = new ClonedScan(volume);
        using var scanner = volume.Scanner(ScanMode.Unstamped);
        volume.Freeze.Try(stop => clones.Record(scanner.Scan(basis, stop)), cancel);
    }
}
