using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication.Format;
using Orchestrator.Worker.Volumes.Replication.Reading;

namespace Orchestrator.Worker.Volumes.Replication.Receiving;

/// <summary>
/// Reads a received copy's data as a sender reads a volume. As the sink of that pass, it only remembers the first difference.
/// </summary>
internal sealed class CopyCheck : IChangeSink
{
    /// <summary>The kernel stamps files with a clock that is behind by up to so many nanoseconds.</summary>
    private const long ClockTick = 20_000_000;

    private readonly List<string> path = [];
    private bool isFound;

    /// <summary>Reads every block, and gives the manifest and the size of what is there.</summary>
    internal static (TreeManifest Manifest, long Bytes) ReadAll(CopyFolder folder, CancellationToken cancel)
    {
        using var scanner = new TreeScanner(folder.Data, folder.Root, ScanMode.Verify, TimeSpan.Zero);
        using var diff = new TreeDiff(null, folder.Manifests, new CopyCheck(), folder.Root);
        return (diff.Run(scanner, cancel), diff.Bytes);
    }

    /// <summary>The first path whose name, kind, links, length or attributes are not the manifest's; null if there is none.</summary>
    /// <param name="checkedBefore">See <see cref="CopyFolder.CheckedBefore"/>.</param>
    internal static string? FindDifference(CopyFolder folder, TreeManifest manifest, long checkedBefore, CancellationToken cancel)
    {
        var check = new CopyCheck();
        using var scanner = new TreeScanner(folder.Data, folder.Root, ScanMode.Verify, TimeSpan.Zero) { CheckedBefore = checkedBefore };
        using var diff = new TreeDiff(manifest, folder.Manifests, check, folder.Root);
        using var found = diff.Run(scanner, cancel);
        return found.Digest == manifest.Digest ? null : $"/{string.Join('/', check.path.Skip(1))}";
    }

    /// <summary>Spares the check of the final copy the files that do not change until then. That check reports a difference.</summary>
    internal static void CheckAhead(CopyFolder folder, TreeManifest manifest, CancellationToken cancel)
    {
        var began = TreeScanner.Now - ClockTick;
        if (FindDifference(folder, manifest, folder.CheckedBefore, cancel) is null)
            folder.CheckedBefore = began;
    }

    public void Remove(int depth, string name)
    {
        Record(depth, name);
        isFound = true;
    }

    public void Begin(TreeChange change)
    {
        Record(change.Entry.Depth, change.Entry.Name);
        isFound |= change.Entry.Kind != FileKind.Directory;
    }

    public void Keep(string path, long number)
    {
    }

    public void Write(long block, ReadOnlySpan<byte> data)
    {
    }

    public void Punch(long block, long count)
    {
    }

    public void End()
    {
    }

    private void Record(int depth, string name)
    {
        if (isFound)
            return;
        path.RemoveRange(depth, path.Count - depth);
        path.Add(name);
    }
}
