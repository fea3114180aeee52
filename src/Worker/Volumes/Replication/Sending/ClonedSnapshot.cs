using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication.Format;
using Orchestrator.Worker.Volumes.Replication.Reading;
using Orchestrator.Worker.Volumes.Replication.Receiving;

namespace Orchestrator.Worker.Volumes.Replication.Sending;

/// <summary>Makes a tree of reflinks in two passes: all files while the writers run, and the changed ones again during a freeze.</summary>
internal static class ClonedSnapshot
{
    /// <summary>Returns the tree's instant, or null if the data cannot be cloned.</summary>
    /// <param name="tree">Its parent is replaced.</param>
    internal static DateTimeOffset? TryCreate(SourceVolume volume, string tree, SharedFreeze? shared, CancellationToken cancel)
    {
        if (!volume.CanClone)
            return null;
        volume.Freeze.EnsureAllowed();
        var folder = Path.GetDirectoryName(tree)!;
        if (Directory.Exists(folder))
            FileTree.Delete(folder);
        DirectoryStack.CreatePrivate(folder);
        DirectoryStack.CreatePrivate(tree);
        try
        {
            using var first = Pass(volume, tree, null, ScanMode.Live, cancel);
            if (volume.Freeze.HasOverrun)
                FreezeTrial.Clone(volume, first, cancel);
            return volume.Freeze.Run(
                stop => Pass(volume, tree, first, ScanMode.Still, stop).Dispose(), volume.Limits.MaxFreeze, null, shared, cancel);
        }
        catch (Exception e)
        {
            FileTree.Delete(folder);
            if (e is ReplicationException && !volume.CanClone)
                return null;
            throw;
        }
    }

    private static TreeManifest Pass(SourceVolume volume, string tree, TreeManifest? basis, ScanMode mode, CancellationToken cancel)
    {
        var folder = Path.GetDirectoryName(tree)!;
        using var writer = new TreeWriter(tree, Path.Combine(folder, "kept"));
        using var scanner = volume.Scanner(mode);
        using var diff = new TreeDiff(basis, new(folder, 0), writer, volume.Work)
        {
            Clone = content =>
            {
                if (!writer.TryClone(content.File))
                    throw volume.RefuseClones();
            },
        };
        var manifest = diff.Run(scanner, cancel);
        writer.EndPass();
        return manifest;
    }
}
