using Orchestrator.Cli.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.ProjectFiles;

/// <summary>Finds the parts of a folder that another mount covers in every service, as a volume on <c>node_modules</c> does.</summary>
/// <param name="services">All of the file, with the mounts that it states.</param>
internal sealed class HiddenPaths(IReadOnlyList<ServiceSpec> services, IReadOnlyDictionary<string, ComposePath> paths)
{
    /// <summary>Returns names of the folder's manifest.</summary>
    internal List<string> List(string folder)
    {
        var views = services.SelectMany(service => ListViews(service.TaskTemplate.ContainerSpec!.Mounts, folder)).ToList();
        return [.. views.SelectMany(view => view.Covered).Where(name => !views.Exists(view => view.Shows(name)))];
    }

    private IEnumerable<FolderView> ListViews(IReadOnlyList<Mount> mounts, string folder)
    {
        foreach (var mount in mounts.Where(mount => mount.Type == "bind"))
        {
            if (paths.GetValueOrDefault(mount.Source ?? "")?.Place is not { } place || !ProjectPath.Overlap(place, folder))
                continue;
            var covered = mounts.Select(other => ProjectPath.Below(mount.Target.TrimEnd('/'), other.Target.TrimEnd('/')))
                .Where(inside => inside is [_, ..]).Select(inside => ProjectPath.Below(folder, $"{place}/{inside}"));
            yield return new(ProjectPath.Below(folder, place) ?? "", [.. covered.OfType<string>().Where(name => name.Length > 0)]);
        }
    }

    /// <summary>One mount of the folder, of a part of it, or of a folder above it.</summary>
    private sealed record FolderView(string Subpath, List<string> Covered)
    {
        internal bool Shows(string name) =>
            (FileManifest.IsIn(Subpath, name) || FileManifest.IsIn(name, Subpath)) && !Covered.Exists(top => FileManifest.IsIn(top, name));
    }
}
