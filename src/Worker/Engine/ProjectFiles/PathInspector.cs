using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Worker.Engine.ProjectFiles;

/// <summary>Says which of a deploy's paths and volumes this host has, and what tasks have written there. It changes nothing.</summary>
public sealed class PathInspector(FolderVolumes folders, VolumeStore volumes, string dataRoot)
{
    public async Task<PathReport> InspectAsync(PathQuery query, CancellationToken stop)
    {
        var found = new List<FolderVolumeStatus>();
        foreach (var asked in query.Volumes)
        {
            if (volumes.Find(asked.Name) is not { Volume: { IsDirectory: true } volume })
                continue;
            var stack = query.Stack ?? volume.Labels.GetValueOrDefault(StackSpec.NamespaceLabel, "");
            found.Add(await folders[asked.Name].InspectAsync(asked, stack, stop));
        }

        return new()
        {
            Paths = [.. query.Paths.Select(InspectPath).OfType<PathStatus>()],
            Vanished = [.. query.Paths.Where(path => !Path.Exists(path) && folders.ListBinds(path).Any(bind => bind.Source == path))],
            Volumes = found,
            DriverVolumes = query.DriverVolumes is { } names ? await ListWithDriverAsync(names, stop) : null,
            DeviceCopy = query.DeviceCopy is { } copy ? await DeviceCopyCheck.RunAsync(volumes, copy, stop) : null,
        };
    }

    internal static bool HasContent(string path) =>
        Directory.Exists(path) ? Directory.EnumerateFileSystemEntries(path).Any() : Path.Exists(path);

    /// <summary>A task also gets a volume that only a plugin of its node knows.</summary>
    private async Task<List<string>> ListWithDriverAsync(IReadOnlyList<string> names, CancellationToken stop)
    {
        var (all, _) = await volumes.ListAllAsync(stop);
        return [.. all.Where(view => !view.Volume.IsDirectory).Select(view => view.Volume.Name).Intersect(names, StringComparer.Ordinal)];
    }

    /// <summary>The checkout of a watched branch lies in the data root, and is gone after its deploy.</summary>
    private PathStatus? InspectPath(string path)
    {
        if (!path.StartsWith('/') || !Path.Exists(path) || ProjectPath.Below(dataRoot, path) is not null)
            return null;
        return new(path) { IsFile = !Directory.Exists(path), HasContent = HasContent(path), IsMounted = folders.ListBinds(path).Any() };
    }
}
