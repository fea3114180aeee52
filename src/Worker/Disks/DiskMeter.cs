using Orchestrator.Linux;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Engine.Disks;

namespace Orchestrator.Worker.Disks;

/// <summary>
/// One measurement for a guard of the disk. A volume is read once, and all its writers get the same figure. It reads every directory,
/// and blocks, but never on a mount whose server hangs.
/// </summary>
internal sealed class DiskMeter(string dataRoot, CancellationToken stop)
{
    private readonly MountTable mounts = MountTable.Read();
    private readonly TreeMeter trees = new([]);
    private readonly Dictionary<string, TreeUsage> measured = new(StringComparer.Ordinal);

    /// <summary>The volumes that a container writes itself. A shared folder is written by its server, on any node.</summary>
    internal static IEnumerable<StoredMount> ListWritten(StoredContainer container) =>
        container.Volumes.Where(mount => mount is { ReadOnly: false, IsSharedFolder: false });

    /// <summary>The volumes and host paths on a disk that a container can write, without links.</summary>
    internal List<string> ListWritten(StoredContainer container, string? disk)
    {
        var folders = container.Volumes.Where(mount => mount.IsSharedFolder).Select(mount => mount.Destination).ToList();
        var paths = from mount in VolumePlan.Points(container)
                    where mount.Rw && !folders.Contains(mount.Destination)
                    where mount.Type == "volume" || (mount.Type == "bind" && !NodePaths.IsOfSystem(mount.Source))
                    select Locate(mount.Source, disk);
        return [.. paths.OfType<string>().Distinct(StringComparer.Ordinal)];
    }

    /// <inheritdoc cref="MountTable.Locate"/>
    internal string? Locate(string path, string? disk) => Path.IsPathRooted(path) ? mounts.Locate(path, disk) : null;

    internal TreeUsage MeasureLayer(string container) => Measure(new ContainerDirectory(Path.Combine(dataRoot, "containers"), container).Upper);

    internal TreeUsage Measure(string path) =>
        measured.TryGetValue(path, out var known) ? known : measured[path] = trees.Measure([path], matches: null, stop);
}
