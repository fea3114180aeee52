using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Paths;

namespace Orchestrator.Cli.Commands.Stacks.Mounts;

/// <summary>A path that travels with the stack: as files of the version, or as a volume.</summary>
/// <param name="Volume">Null: no service writes it.</param>
internal sealed record Folder(ProjectPath Path, string? Volume)
{
    /// <summary>Null for a volume above the paths that the file mounts now.</summary>
    internal BoundPath? Bound { get; init; }

    /// <summary>The mount of an earlier deploy, with its labels.</summary>
    internal Mount? Recorded { get; init; }

    /// <summary>The paths below it that are volumes of their own.</summary>
    internal IReadOnlyList<string> Excluded { get; init; } = [];

    /// <summary>The image with its files.</summary>
    internal string? Image { get; init; }

    /// <summary>The node's path from which its volume is filled.</summary>
    internal (string Path, string Node)? Source { get; init; }

    internal string Subject => $"{(Path.IsFile ? "File" : "Folder")} {Path.Place}";
}

/// <summary>
/// Turns the paths that travel into volumes and files. A path inside a volume's folder is a part of that volume, and the mount of a folder
/// also gets the volumes below it. So all services see the same files, as they would on one host.
/// </summary>
internal static class FolderPlan
{
    /// <param name="isFile">Whether the client's machine has a file at a place; null if it has nothing there.</param>
    internal static List<Folder> List(IReadOnlyList<BoundPath> paths, MountContext context, Func<string, bool?> isFile)
    {
        var recorded = Recorded(context).ToList();
        var volumes = recorded.FindAll(known => known.Volume is not null
            && paths.Any(path => ProjectPath.Overlap(known.Path.Place, path.Place))
            && (isFile(known.Path.Place) ?? known.Path.IsFile) == known.Path.IsFile);
        foreach (var path in paths.Where(path => path.IsWritten || path.Written.AsksForVolume).OrderBy(path => path.Place.Length))
        {
            // A path with settings of its own needs a volume of its own, unless its data is in another already.
            if (FindVolume(volumes, path.Place) is not { } above || (path.Written.AsksForVolume && above.Recorded is null))
                volumes.Add(NewVolume(path, isFile, [.. recorded, .. volumes], context));
        }

        var files =
            from path in paths
            where FindVolume(volumes, path.Place) is null
            let known = recorded.Find(old => old.Volume is null && old.Path.Place == path.Place)
            let own = new ProjectPath(path.Place, isFile(path.Place) ?? known?.Path.IsFile ?? false)
            select known?.Path == own ? known : new Folder(own, null);
        return
        [
            .. volumes.Concat(files).OrderBy(folder => folder.Path.Place, StringComparer.Ordinal).Select(folder => folder with
            {
                Bound = paths.FirstOrDefault(path => path.Place == folder.Path.Place),
                Excluded = [.. Below(volumes, folder.Path.Place).Select(inner => inner.Inside)],
            }),
        ];
    }

    /// <summary>The mounts that take the place of a bind mount.</summary>
    /// <param name="targets">Those of the service's own mounts.</param>
    internal static IEnumerable<Mount> Convert(
        BoundPath path, Mount bind, IReadOnlyList<Folder> folders, IReadOnlySet<string> targets, MountContext context)
    {
        var own = FindVolume(folders, path.Place) ?? folders.First(folder => folder.Path.Place == path.Place);
        yield return ToMount(own, ProjectPath.Below(own.Path.Place, path.Place)!, bind, context);
        foreach (var (inner, rest) in Below(folders, path.Place))
        {
            var target = $"{bind.Target.TrimEnd('/')}/{rest}";
            if (!targets.Contains(target))
                yield return ToMount(inner, "", bind with { Target = target }, context);
        }
    }

    private static Mount ToMount(Folder folder, string rest, Mount bind, MountContext context)
    {
        var subpath = folder.Path.IsFile ? folder.Path.FileName : rest;
        (string, string?) path = (PathMounts.PathLabel, folder.Path.ToString());
        var mount = folder.Volume is { } name
            ? context.Volume(
                name, bind.Target,
                [
                    path, (PathMounts.FilesLabel, folder.Image),
                    (PathMounts.SourceLabel, folder.Source?.Path), (PathMounts.NodeLabel, folder.Source?.Node),
                    .. context.Labels((folder.Bound?.Written ?? new ComposePath(default)).Settings),
                ])
            : context.Volume(folder.Image!, bind.Target, path) with { Type = PathMounts.FilesType };

        // A bind mount hides the image's files, so they do not fill the volume.
        return mount with
        {
            ReadOnly = bind.ReadOnly,
            VolumeOptions = mount.VolumeOptions! with { NoCopy = true, Subpath = subpath.Length > 0 ? subpath : null },
        };
    }

    private static IEnumerable<Folder> Recorded(MountContext context) => (
        from mount in context.KnownMounts
        let path = PathMounts.Label(mount, PathMounts.PathLabel)
        where path is not null && !PathMounts.IsPlacement(mount)
        let source = PathMounts.Label(mount, PathMounts.SourceLabel)
        select new Folder(ProjectPath.Parse(path), mount.Type == "volume" ? mount.Source : null)
        {
            Recorded = mount,
            Image = PathMounts.ImageOf(mount),
            Source = source is null ? null : (source, PathMounts.Label(mount, PathMounts.NodeLabel) ?? ""),
        }).DistinctBy(folder => (folder.Path, folder.Volume is null));

    private static Folder NewVolume(BoundPath path, Func<string, bool?> isFile, List<Folder> others, MountContext context)
    {
        var name = $"{context.Stack}_{MountContext.Slug(path.Place)}";
        if (others.Exists(other => other.Volume == name) || context.File.Volumes.Any(v => StackConversion.Name(v, context.Stack) == name))
            name += MountContext.Suffix(path.Place);
        if (NodePathPlan.Rank(path).Where(holder => holder.Status.HasContent).ToList() is not [var (node, status), ..] holders)
            return new(new(path.Place, isFile(path.Place) ?? false), name);
        NodePathPlan.WarnOfSplit(path, [.. holders.Select(holder => holder.Node)], context);
        return new(new(path.Place, status.IsFile), name) { Source = (path.NodeSource, node.NodeId) };
    }

    private static Folder? FindVolume(IEnumerable<Folder> folders, string place) => folders
        .Where(folder => folder.Volume is not null && ProjectPath.Below(folder.Path.Place, place) is not null)
        .MaxBy(folder => folder.Path.Place.Length);

    private static IEnumerable<(Folder Volume, string Inside)> Below(IEnumerable<Folder> folders, string place) =>
        from folder in folders
        let rest = ProjectPath.Below(place, folder.Path.Place)
        where folder.Volume is not null && rest is { Length: > 0 }
        select (folder, rest);
}
