using Orchestrator.Shared.Model.Paths;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Worker.Engine.Containers.Paths;

/// <summary>Says which of a deploy's paths and volumes this host has. It changes nothing.</summary>
public sealed class PathInspector(ContainerHost containers, VolumeStore volumes, string dataRoot)
{
    public PathReport Inspect(PathQuery query) => new()
    {
        Paths = [.. query.Paths.Select(InspectPath).OfType<PathStatus>()],
        Volumes = [.. query.Volumes.Select(InspectVolume).OfType<FolderVolumeStatus>()],
    };

    /// <summary>The checkout of a watched branch lies in the data root, and is gone after its deploy.</summary>
    private PathStatus? InspectPath(string path)
    {
        if (!path.StartsWith('/') || !Path.Exists(path) || ProjectPath.Below(dataRoot, path) is not null)
            return null;
        var isFile = !Directory.Exists(path);
        return new(path)
        {
            IsFile = isFile,
            HasContent = isFile || Directory.EnumerateFileSystemEntries(path).Any(),
            IsMounted = FolderVolumes.ListMounting(containers.Snapshots(), path, writersOnly: false).Any(),
        };
    }

    private FolderVolumeStatus? InspectVolume(VolumeQuery query)
    {
        if (volumes.Find(query.Name) is not { Volume.IsDirectory: true })
            return null;
        var top = volumes.MountpointOf(query.Name);
        return new(query.Name)
        {
            HasContent = Directory.EnumerateFileSystemEntries(top).Any(),
            Image = FolderVolumes.ReadImage(top) is { Length: > 0 } image ? image : null,
            Conflicts = [.. new FolderUpdate(new(top), query.Changes).FindConflicts().Take(FolderVolumes.MaxConflicts)],
        };
    }
}
