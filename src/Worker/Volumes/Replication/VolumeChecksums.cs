using Orchestrator.Worker.Volumes.Replication.Format;
using Orchestrator.Worker.Volumes.Replication.Receiving;

namespace Orchestrator.Worker.Volumes.Replication;

/// <summary>The hashes of a volume's blocks at one instant. They stay readable through later backups, until they are disposed.</summary>
internal sealed class VolumeChecksums(TreeManifest manifest, long key) : IDisposable
{
    /// <inheritdoc cref="ContentCheck.FindDifference"/>
    internal Task<string?> FindDifferenceAsync(string tree, CancellationToken cancel) =>
        BlockingWork.Start(() => ContentCheck.FindDifference(tree, manifest, key, cancel), cancel);

    public void Dispose() => manifest.Dispose();
}
