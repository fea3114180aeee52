using Orchestrator.Linux;
using Orchestrator.Runtime.Disks;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Disks;
using Orchestrator.Worker.Eviction;
using Orchestrator.Worker.Volumes.SharedFolders;

namespace Orchestrator.Worker.Disks;

/// <summary>A running container, or the server of a shared folder, as a user of one disk.</summary>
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

    /// <summary>Its writable layer on this disk. Empty until it is measured.</summary>
    internal TreeUsage Usage { get; init; } = TreeUsage.None;

    /// <summary>A preview's volumes on this disk, by their paths. Other writers may have the same ones.</summary>
    internal IReadOnlyList<(string Path, TreeUsage Usage)> Volumes { get; init; } = [];

    /// <summary>It is a server, and <see cref="Container"/> is the name of its folder. Its writers are on any node.</summary>
    internal bool IsFolder { get; init; }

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

    /// <summary>The parts of a disk that may grow: each writer's layer, and each volume once.</summary>
    internal static List<Consumer> ListConsumers(IReadOnlyList<DiskWriter> writers, Func<TreeUsage, long> size) =>
    [
        .. writers.Select(writer => new Consumer(writer.Id, writer.Subject, size(writer.Usage))),
        .. writers.SelectMany(writer => writer.Volumes).Distinct().Select(one => new Consumer(one.Path, one.Path, size(one.Usage))),
    ];

    /// <summary>It reads every directory of the writers' files, and blocks.</summary>
    /// <param name="folder">A folder on the disk.</param>
    internal static List<DiskWriter> Measure(WorkerHost host, string dataRoot, string folder, CancellationToken stop)
    {
        var (meter, disk) = (new DiskMeter(dataRoot, stop), MountTable.DiskOf(folder));
        var hasLayers = !DataDisks.IsApart(folder, dataRoot);
        var containers = from one in host.Containers.Snapshots()
                         where one.IsRunning
                         let writer = From(one) with { Usage = hasLayers ? meter.MeasureLayer(one.Id) : TreeUsage.None }
                         select WithVolumes(writer, meter.ListWritten(one.Container, disk));
        var servers = from served in host.FolderHolds.ListServed()
                      let path = meter.Locate(host.Volumes.MountpointOf(served.Name), disk)
                      where path is not null
                      select WithVolumes(From(served), [path]);
        return [.. containers, .. servers];

        DiskWriter WithVolumes(DiskWriter writer, List<string> paths) => writer with
        {
            HasVolume = paths.Count > 0, Volumes = writer.PreviewStack is null ? [] : paths.ConvertAll(path => (path, meter.Measure(path))),
        };
    }

    internal static DiskWriter From(SharedVolume served) =>
        new(SharePaths.ServerId(served.Name), served.Name) { IsFolder = true, PreviewStack = served.PreviewStack };
}
