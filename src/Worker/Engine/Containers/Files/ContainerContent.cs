using System.Collections.Immutable;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Files;
using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Runtime.Archives;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Engine.Containers.Files;

/// <summary>The options for unpacking an archive into a container.</summary>
internal readonly record struct UploadOptions
{
    /// <summary>Refuses to replace a directory by another kind of file, or the other way round.</summary>
    public bool KeepKinds { get; init; }

    /// <summary>The files belong to the container's user, not to the owners that the archive names.</summary>
    public bool OwnByUser { get; init; }
}

/// <summary>The size of a container's files.</summary>
/// <param name="Written">Bytes that the container wrote.</param>
/// <param name="Root">Those bytes and the image's.</param>
internal sealed record ContainerSize(long Written, long Root);

/// <summary>Copies files into and out of containers, lists changed files and measures sizes.</summary>
internal sealed class ContainerContent(ContainerServices services, ContainerIndex index)
{
    /// <summary>The paths that an image of this host declares as volumes.</summary>
    internal async Task<IEnumerable<string>> ListImageVolumesAsync(string image, CancellationToken stop) =>
        (await services.Images.ResolveAsync(image, stop))?.Config?.Volumes?.Keys ?? [];

    /// <summary>People read these lists. A directory can have millions of files.</summary>
    internal const int MaxListed = 5000;

    internal Task<PathStat> StatPathAsync(string reference, string path, CancellationToken stop) =>
        index.Find(reference).WithRootAsync(write: false, root => Stat(new RootedPaths(root), reference, path).Stat, stop);

    /// <summary>Lists a directory by name, without what is below its own directories. A link to a directory counts as one, too.</summary>
    /// <exception cref="ContainerPathException">The path does not exist or is no directory.</exception>
    internal Task<IReadOnlyList<PathStat>> ListAsync(string reference, string path, CancellationToken stop) =>
        index.Find(reference).WithRootAsync<IReadOnlyList<PathStat>>(write: false, root =>
        {
            var paths = new RootedPaths(root);
            var folder = paths.Resolve(path, FinalSymlink.Followed);
            using var opened = paths.Directory(folder) ?? throw new ContainerPathException(reference, path);
            return
            [
                .. from name in FileTree.Names(opened).Order(StringComparer.Ordinal).Take(MaxListed)
                   let status = FileOps.Status(opened, name)
                   where status is not null // else it has just been removed
                   select status.Value.Kind == FileKind.Symlink
                       ? Link(paths, $"{folder}/{name}", PathStats.From(name, status.Value, ""))
                       : PathStats.From(name, status.Value, ""),
            ];
        }, stop);

    /// <summary>Writes the file or directory at the path as a tar.</summary>
    /// <param name="path">A symbolic link at the end of the path is archived as a link.</param>
    /// <param name="begin">Receives the status of the path and returns the stream to write to. Not called when the path does not
    /// exist.</param>
    /// <exception cref="ContainerPathException">The path does not exist.</exception>
    internal async Task ReadArchiveAsync(string reference, string path, Func<PathStat, Stream> begin, CancellationToken stop)
    {
        var supervisor = index.Find(reference);
        await CopyAsync(supervisor, write: false, root =>
        {
            var paths = new RootedPaths(root);
            var (stat, resolved) = Stat(paths, reference, path);
            using var parent = resolved.Length == 0
                ? FileOps.OpenDirectory(root, ".")
                : paths.Parent(resolved, out _) ?? throw new ContainerPathException(reference, path);
            new ArchiveWriter(begin(stat), new OwnerMapper(supervisor.Snapshot.Container.Remap), stop)
                .Write(parent, resolved.Length == 0 ? "." : Path.GetFileName(resolved), stat.Name.TrimEnd('/'));
            return true;
        }, stop);
        services.Events.Publish(supervisor.Snapshot.Container, "archive-path");
    }

    /// <summary>Unpacks a tar below a directory of the container.</summary>
    /// <exception cref="ContainerPathException">The directory does not exist.</exception>
    /// <exception cref="ContainerReadOnlyException">The root or the volume is read-only.</exception>
    internal async Task ExtractAsync(string reference, string path, UploadOptions options, Stream archive, CancellationToken stop)
    {
        var supervisor = index.Find(reference);
        await CopyAsync(supervisor, write: true, root =>
        {
            var paths = new RootedPaths(root);
            var into = paths.Resolve(path, FinalSymlink.Followed);
            if (paths.Status(into) is not { } status)
                throw new ContainerPathException(reference, path);
            if (status.Kind != FileKind.Directory)
                throw new InvalidContainerException("path", "extraction point is not a directory");
            using var reader = new ArchiveReader(paths, into, new ExtractOptions
            {
                KeepKinds = options.KeepKinds,
                Owner = options.OwnByUser ? Owner(supervisor.Snapshot, root) : null,
                Ids = new OwnerMapper(supervisor.Snapshot.Container.Remap),
                MappedDevice = supervisor.Snapshot.State.Pid > 0 ? null : FileOps.Status(root, ".")!.Value.Device,
            });
            try
            {
                reader.Read(new TarScanner(archive), stop);
            }
            catch (LinuxException e) when (e.Errno == Errno.EROFS)
            {
                throw new ContainerReadOnlyException(
                    supervisor.Snapshot.Container.HostConfig.ReadonlyRootfs
                        ? "container rootfs is marked read-only"
                        : "mounted volume is marked read-only", e);
            }

            return true;
        }, stop);
        services.Events.Publish(supervisor.Snapshot.Container, "extract-to-dir");
    }

    private async Task CopyAsync(ContainerSupervisor supervisor, bool write, Func<SafeFileHandle, bool> copy, CancellationToken stop)
    {
        await using var volumes = new PluginVolumeHold(services);
        await volumes.AcquireAsync(supervisor.Snapshot);
        await supervisor.WithRootAsync(write, copy, stop);
    }

    /// <summary>Lists what the container added, changed and deleted in its image.</summary>
    internal async Task<IReadOnlyList<FilesystemChange>> ChangesAsync(string reference, CancellationToken stop)
    {
        var container = index.Find(reference).Snapshot.Container;
        var (directory, layers, mountPoints) = await LayersAsync(container, stop);
        var ids = new OwnerMapper(container.Remap);
        return await Task.Run(() => new LayerChanges(directory.Upper, layers, mountPoints, ids).All(), stop);
    }

    /// <summary>See <see cref="StartCheck"/>.</summary>
    internal async Task<string?> FindStartProblemAsync(string reference, CancellationToken stop)
    {
        var container = index.Find(reference).Snapshot.Container;
        var (_, layers, mountPoints) = await LayersAsync(container, stop);
        var config = container.Config;
        var process = new OciProcess
        {
            Args = [.. config.Entrypoint ?? [], .. config.Cmd ?? []],
            Env = [.. config.Env],
            Cwd = string.IsNullOrEmpty(config.WorkingDir) ? "/" : config.WorkingDir,
        };
        return new StartCheck(layers, mountPoints).FindProblem(process, config.User);
    }

    /// <summary>Writes the whole root file system as a tar, volumes left out.</summary>
    /// <param name="imageOnly">Leaves out what the container and the engine have added.</param>
    internal async Task ExportAsync(string reference, Stream to, CancellationToken stop, bool imageOnly = false)
    {
        var container = index.Find(reference).Snapshot.Container;
        var (directory, layers, _) = await LayersAsync(container, stop);
        await Task.Run(() =>
        {
            var (tar, ids) = (new TarComposer(to), new OwnerMapper(container.Remap));
            var files = new LayeredView(imageOnly ? [.. layers, directory.MakeEmpty()] : [directory.Upper, .. layers]);
            foreach (var (entry, host) in ViewEntries.From(files.Find("")!, ""))
            {
                stop.ThrowIfCancellationRequested();
                if (entry.Name is "/" or "")
                    continue;
                using var content = entry.Size > 0 ? FileOps.OpenForReading(host) : null;
                tar.Write(ids.ToContainer(entry), content);
            }

            tar.Finish();
        }, stop);
        services.Events.Publish(index.Find(container.Id).Snapshot.Container, "export");
    }

    /// <summary>Returns what a container wrote, as a layer for a new image.</summary>
    internal async Task<ContainerLayer> LayerOfAsync(string reference, CancellationToken stop)
    {
        var container = index.Find(reference).Snapshot.Container;
        var (directory, layers, mountPoints) = await LayersAsync(container, stop);
        var ids = new OwnerMapper(container.Remap);
        return new ContainerLayer(
            container, directory.Upper, new LayerChanges(directory.Upper, layers, mountPoints, ids).IsMountPoint, ids.ToContainer);
    }

    /// <summary>Null when the container does not exist.</summary>
    internal async Task<ContainerSize?> SizeAsync(string id, CancellationToken stop)
    {
        if (index.TryGet(id)?.Snapshot.Container is not { } container)
            return null;
        var upper = new ContainerDirectory(services.Root, container.Id).Upper;
        var written = await Task.Run(() => TreeSize.Measure(upper, stop), stop);
        var image = await services.Images.ResolveAsync(container.ImageId, stop);
        return new ContainerSize(written, written + (image?.Size ?? 0));
    }

    /// <summary>Adds the containers' sizes to the rows of a list.</summary>
    internal async Task<IReadOnlyList<ContainerSummary>> WithSizesAsync(IReadOnlyList<ContainerSummary> rows, CancellationToken stop)
    {
        var all = new List<ContainerSummary>();
        foreach (var row in rows)
            all.Add(await SizeAsync(row.Id, stop) is { } size ? row with { SizeRw = size.Written, SizeRootFs = size.Root } : row);
        return all;
    }

    private static PathStat Link(RootedPaths paths, string path, PathStat link)
    {
        var target = paths.Resolve(path, FinalSymlink.Followed);
        return link with
        {
            LinkTarget = "/" + target,
            Mode = link.Mode | (paths.Status(target) is { Kind: FileKind.Directory } ? PathStat.DirectoryBit : 0),
        };
    }

    private static (PathStat Stat, string Resolved) Stat(RootedPaths paths, string container, string path) =>
        PathStats.Find(paths, path, detail => new ContainerPathException(container, path, detail));

    private async Task<(ContainerDirectory Directory, ImmutableArray<string> Layers, IReadOnlySet<string> MountPointPaths)> LayersAsync(
        StoredContainer container, CancellationToken stop)
    {
        var layers = await services.Images.AcquireLayersAsync(container.ImageId, container.Id, stop);
        var mountPoints = SpecDefaults.Mounts(container.HostConfig.ShmSize).Select(m => m.Destination)
            .Concat(SpecPlan.GeneratedFiles.Select(f => f.Target))
            .Concat(VolumePlan.Points(container).Select(p => p.Destination))
            .Concat(container.MemoryFiles ?? [])
            .Append(DockerEnvFile.Name)
            .Select(p => p.Trim('/')).ToHashSet(StringComparer.Ordinal);
        return (new ContainerDirectory(services.Root, container.Id), layers.LowerDirs, mountPoints);
    }

    /// <summary>The ids of the container's user, looked up in the container's own files. Null when it has no user.</summary>
    private (uint Uid, uint Gid)? Owner(ContainerSnapshot snapshot, SafeFileHandle root)
    {
        if (string.IsNullOrEmpty(snapshot.Container.Config.User))
            return null;
        var user = ContainerUser.Find([FileOps.PathOf(root)], snapshot.Container.Config.User, []).Ids;
        return (user.Uid, user.Gid);
    }
}

/// <summary>A container's writable layer.</summary>
/// <param name="Upper">The overlay's upper directory.</param>
/// <param name="IsMountPoint">Whether a path exists only as a mount point.</param>
/// <param name="MapOwners">Returns an entry with the owners that the container sees.</param>
internal sealed record ContainerLayer(
    StoredContainer Container, string Upper, Func<string, bool> IsMountPoint, Func<TarEntry, TarEntry> MapOwners);
