using Orchestrator.Linux;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Engine.Disks;

namespace Orchestrator.Worker.Disks;

/// <summary>A running container, as a user of one disk.</summary>
/// <param name="Container">Its name.</param>
internal sealed record DiskWriter(string Id, string Container)
{
    /// <summary>Null for a container that is no task's.</summary>
    internal string? Service { get; init; }

    /// <summary>Null unless it is a part of a preview.</summary>
    internal string? PreviewStack { get; init; }

    internal bool IsPaused { get; init; }

    /// <inheritdoc cref="StoredState.PausedForDisk"/>
    internal bool WasPausedForDisk { get; init; }

    /// <summary>It can write to a volume or a host path on this disk. False until it is measured.</summary>
    internal bool HasVolume { get; init; }

    /// <summary>Its writable layer on this disk, and a preview's volumes. Empty until it is measured.</summary>
    internal TreeUsage Usage { get; init; } = TreeUsage.None;

    /// <summary>The replicas of a service share it.</summary>
    internal string Subject => Service ?? Container;

    internal static DiskWriter From(ContainerSnapshot running)
    {
        var labels = running.Container.Config.Labels;
        return new(running.Id, running.Container.Name)
        {
            Service = labels.GetValueOrDefault(TaskLabels.ServiceName),
            PreviewStack = TaskLabels.IsPreview(running.Container) ? labels.GetValueOrDefault(StackSpec.NamespaceLabel, "STACK") : null,
            IsPaused = running.State.Paused, WasPausedForDisk = running.State.PausedForDisk,
        };
    }

    /// <summary>It reads every directory of the writers' files, and blocks.</summary>
    /// <param name="disk">Disks are compared by size, because the subvolumes of btrfs have ids of their own.</param>
    internal static List<DiskWriter> Measure(
        IEnumerable<ContainerSnapshot> running, string dataRoot, FileSystemUsage disk, CancellationToken stop)
    {
        var (meter, hasLayers) = (new TreeMeter([]), IsOnDisk(dataRoot));
        return [.. running.Select(MeasureOne)];

        DiskWriter MeasureOne(ContainerSnapshot one)
        {
            var writer = From(one);
            var volumes = VolumePlan.Points(one.Container).Where(MayHaveData).Select(mount => mount.Source).Where(IsOnDisk).ToList();
            List<string> paths = writer.PreviewStack is null ? [] : [.. volumes];
            if (hasLayers)
                paths.Add(new ContainerDirectory(Path.Combine(dataRoot, "containers"), one.Id).Upper);
            return writer with { HasVolume = volumes.Count > 0, Usage = meter.Measure(paths, matches: null, stop) };
        }

        bool IsOnDisk(string path) => Path.Exists(path) && FileSystemUsage.Read(path).Bytes == disk.Bytes;
    }

    private static bool MayHaveData(MountPoint mount) =>
        mount.Rw && (mount.Type == "volume" || (mount.Type == "bind" && !NodePaths.IsOfSystem(mount.Source)));
}
