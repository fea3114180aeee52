using System.Text;
using Orchestrator.Linux;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Paths;
using Orchestrator.Worker.Images.Paths;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Worker.Engine.Containers.Paths;

/// <summary>
/// Gives the volume of a folder the files that a container's mount names, before that container starts. So the files follow a rollback,
/// a failover to an older copy and a global service's new node in the same way as a deploy.
/// </summary>
internal sealed class FolderVolumes(ContainerServices services)
{
    internal const int MaxConflicts = 5;

    /// <summary>On the volume's top folder, which moves and copies carry, and no container can read or change.</summary>
    private const string ImageAttribute = "trusted.orch.files";

    /// <summary>The image whose files the volume has got last.</summary>
    internal static string? ReadImage(string top) =>
        ExtendedAttributes.Get(top, ImageAttribute) is { } name ? Encoding.UTF8.GetString(name) : null;

    /// <summary>The running containers that mount a path of the host, or one above or below it.</summary>
    internal static IEnumerable<ContainerSnapshot> ListMounting(IEnumerable<ContainerSnapshot> containers, string path, bool writersOnly) =>
        containers.Where(found => found.IsRunning && Plan.MountPlan.Build(found.Container.HostConfig, []).Points.Any(point =>
            point.Type == "bind" && (point.Rw || !writersOnly) && !NodePaths.IsOfSystem(point.Source)
            && ProjectPath.Overlap(path, point.Source)));

    /// <param name="layers">Those of the container's image.</param>
    /// <exception cref="IOException">The files cannot be had or written.</exception>
    internal async Task PrepareAsync(StoredContainer container, StoredMount mount, IReadOnlyList<string> layers)
    {
        if (services.FileImages is not { } images || !mount.Labels.TryGetValue(PathMounts.PathLabel, out var path)
            || !container.Config.Labels.TryGetValue(StackSpec.NamespaceLabel, out var stack))
            return;
        var top = services.Volumes.MountpointOf(mount.Name);
        var image = mount.Labels.TryGetValue(PathMounts.FilesLabel, out var name)
            ? await images.OpenAsync(name, stack, CancellationToken.None)
            : null;
        var applied = ReadImage(top) is { } last && image is not null && last != image.Name
            ? await FindManifestAsync(images, last, stack)
            : null;
        var user = ContainerUser.Find(layers, container.Config.User ?? "", container.HostConfig.GroupAdd).Ids;
        await services.Volumes.EditAsync(mount.Name, folder =>
        {
            if (image is not null)
                Report(mount.Name, Update(folder, image, applied));
            else if (mount.Labels.TryGetValue(PathMounts.SourceLabel, out var source))
                FillFromHost(folder, source, mount.Labels.GetValueOrDefault(PathMounts.NodeLabel, ""), container);
            var volume = new FolderTree(top);
            if (mount.Subpath is { } subpath && !ProjectPath.Parse(path).IsFile && volume.Status(subpath) is null)
                FolderOwners.EnsureDirectory(volume, subpath).Dispose();
            if (!mount.ReadOnly)
                FolderOwners.Admit(top, image, mount.Subpath ?? "", user);
        });
    }

    /// <summary>Called when a container's run has ended.</summary>
    internal void Release(StoredContainer container, StoredMount mount)
    {
        if (mount.Labels.ContainsKey(PathMounts.FilesLabel) && !services.ListContainers().Any(IsOtherUser))
            Report(mount.Name, []);

        bool IsOtherUser(ContainerSnapshot other) =>
            other.IsRunning && other.Id != container.Id && other.Container.Volumes.Any(used => used.Name == mount.Name);
    }

    private void Report(string volume, List<string> conflicts) => services.Conditions.Set(
        ConditionTypes.FilesNotApplied, volume, conflicts.Count == 0
            ? null
            : $"volume {volume} keeps its files, because the application has changed {string.Join(", ", conflicts)}: "
                + "make those the same as in the project with \"orch volume cp\", and restart the service");

    private static void Mark(string top, string image) => ExtendedAttributes.Set(top, ImageAttribute, Encoding.UTF8.GetBytes(image));

    /// <summary>Without the former list, only files that are missing arrive, and each file that differs is a conflict.</summary>
    private async Task<FileManifest?> FindManifestAsync(FileImages images, string name, string stack)
    {
        try
        {
            return await images.ReadManifestAsync(name, stack, CancellationToken.None);
        }
        catch (ImageException missing)
        {
            services.Log.FormerFilesUnknown(name, missing.Message);
            return null;
        }
    }

    /// <summary>A volume that has files and no mark was restored or filled by hand. Its files count as those of the image.</summary>
    /// <returns>The first conflicts. With any, nothing has been changed.</returns>
    private static List<string> Update(VolumeFolder folder, FileImage image, FileManifest? applied)
    {
        var last = ReadImage(folder.Data);
        if (last == image.Name)
            return [];
        if (last is null && folder.IsEmpty)
        {
            folder.Fill(into => ImageDirectoryCopier.CopyTo([image.Folder], "", into));
        }
        else if (last is not null)
        {
            var update = new FolderUpdate(new(folder.Data), image.Manifest.ChangesForVolume(applied));
            if (update.FindConflicts().Take(MaxConflicts).ToList() is [_, ..] conflicts)
                return conflicts;
            update.Apply(image.Folder);
            FileOps.SyncFileSystem(folder.Data);
        }

        Mark(folder.Data, image.Name);
        return [];
    }

    /// <summary>The path stays as it is. Its copy is of one instant only if nothing writes to it.</summary>
    private void FillFromHost(VolumeFolder folder, string source, string node, StoredContainer container)
    {
        if (!folder.IsEmpty || ReadImage(folder.Data) is not null)
            return;
        if (container.Config.Labels.GetValueOrDefault(TaskLabels.NodeId, node) != node)
            throw new IOException($"it is filled from {source} on node {node}: let the service run there once, or use \"orch volume cp\"");
        if (ListMounting(services.ListContainers(), source, writersOnly: true).FirstOrDefault() is { } writer)
            throw new IOException($"{source} is copied into its volume when container {writer.Container.Name} has stopped writing to it");
        var real = File.ResolveLinkTarget(source, returnFinalTarget: true)?.FullName ?? source;
        folder.Fill(into => Directory.Exists(real)
            ? ImageDirectoryCopier.CopyTo([real], "", into)
            : ImageDirectoryCopier.CopyFile(real, Path.GetFileName(source), into));
        Mark(folder.Data, "");
    }
}
