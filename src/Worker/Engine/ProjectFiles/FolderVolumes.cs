using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Images.ProjectFiles;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Worker.Engine.ProjectFiles;

/// <summary>This node's volumes that stand for paths of a project, and their part in a container's start.</summary>
public sealed class FolderVolumes(
    VolumeStore store, FileImages images, Func<IEnumerable<ContainerSnapshot>> listContainers, TimeProvider time, ILogger log)
{
    private readonly ConcurrentDictionary<string, FolderVolume> volumes = new(StringComparer.Ordinal);

    public NodeConditions? Conditions { get; init; }

    /// <summary>Null: the kernel reports no changes of volumes.</summary>
    internal Func<DirectoryWatch>? Directories { get; init; }

    internal FolderVolume this[string name] => volumes.GetOrAdd(name, key => new(key, store, images, time, log));

    /// <summary>Called when the volume has left this node.</summary>
    internal void Forget(string name) => volumes.TryRemove(name, out _);

    /// <inheritdoc cref="EmptyTreeWatch.Begin"/>
    internal DirectorySubscription? WatchEmpty(string name) =>
        Directories is null ? null : EmptyTreeWatch.Begin(Directories(), store.MountpointOf(name));

    /// <summary>The running containers with their binds of a path of the host, or of one above or below it.</summary>
    internal IEnumerable<(string Container, string Source, bool Writes)> ListBinds(string path) =>
        from found in listContainers()
        where found.IsRunning
        from point in MountPlan.Build(found.Container.HostConfig, []).Points
        where point.Type == "bind" && !NodePaths.IsOfSystem(point.Source)
        where ProjectPath.Overlap(path, point.Source)
        select (found.Container.Name, point.Source, point.Rw);

    /// <summary>Returns the directory that the container mounts, if that is not simply the volume's.</summary>
    /// <param name="findUser">Returns the user of the container's program.</param>
    /// <exception cref="IOException">The files cannot be had or written.</exception>
    internal async Task<string?> PrepareAsync(IReadOnlyDictionary<string, string> labels, StoredMount mount, Func<OciUser> findUser)
    {
        if (!labels.TryGetValue(StackSpec.NamespaceLabel, out var stack))
            return null;
        await FillFromHostAsync(mount.Name, mount.Labels, labels.GetValueOrDefault(TaskLabels.NodeId));
        if (!mount.Labels.ContainsKey(PathMounts.PathLabel))
            return null;
        var version = mount.Labels.GetValueOrDefault(PathMounts.FilesLabel);
        var hasOrder = store.Guards.GetValueOrDefault(mount.Name) is { HasFilesOrder: true };
        if (version is not null && !hasOrder)
            await UpdateUnownedAsync(mount.Name, stack, labels.GetValueOrDefault(TaskLabels.ServiceId, ""), version);
        using var image = version is null ? null : await images.OpenPackedAsync(version, stack, CancellationToken.None);
        var trials = this[mount.Name].Trials;
        var trial = version is not null && trials.Image == version ? trials.Current : null;
        var user = findUser();
        await store.EditAsync(mount.Name, folder =>
        {
            Admit(trial ?? folder.Data, mount, image, user);
            if (trial is not null && !mount.ReadOnly)
                FolderOwners.Admit(folder.Data, image, mount.Subpath ?? "", user);
        });
        return trial;
    }

    /// <summary>As <see cref="PrepareAsync"/>, through the node's mount of a shared folder. Its primary has put the files in place.</summary>
    internal async Task PrepareSharedAsync(
        string mountPoint, IReadOnlyDictionary<string, string> labels, StoredMount mount, Func<OciUser> findUser)
    {
        if (!labels.TryGetValue(StackSpec.NamespaceLabel, out var stack) || !mount.Labels.ContainsKey(PathMounts.PathLabel))
            return;
        var version = mount.Labels.GetValueOrDefault(PathMounts.FilesLabel);
        using var image = version is null ? null : await images.OpenPackedAsync(version, stack, CancellationToken.None);
        await Task.Run(() => Admit(mountPoint, mount, image, findUser()));
    }

    /// <summary>Does nothing unless the volume is to begin with a path of its node, and has not yet.</summary>
    /// <param name="labels">Those of the volume's mount.</param>
    internal Task FillFromHostAsync(string volume, IReadOnlyDictionary<string, string> labels, string? ownNode) =>
        labels.TryGetValue(PathMounts.SourceLabel, out var source)
            ? store.EditAsync(volume, folder => FillFromHost(folder, source, labels.GetValueOrDefault(PathMounts.NodeLabel, ""), ownNode))
            : Task.CompletedTask;

    /// <summary>Called when a container's run has ended. The condition of a volume ends with its last container.</summary>
    internal void Release(string container, StoredMount mount)
    {
        if (mount.Labels.ContainsKey(PathMounts.FilesLabel) && !listContainers().Any(IsOtherUser))
            Conditions?.Set(ConditionTypes.FilesNotApplied, mount.Name, null);

        bool IsOtherUser(ContainerSnapshot other) =>
            other.IsRunning && other.Id != container && other.Container.Volumes.Any(used => used.Name == mount.Name);
    }

    private static void Admit(string top, StoredMount mount, PackedFiles? image, OciUser user)
    {
        var volume = new FolderTree(top);
        if (mount.Subpath is { } subpath && !ProjectPath.Parse(mount.Labels[PathMounts.PathLabel]).IsFile && volume.Status(subpath) is null)
            FolderOwners.EnsureDirectory(volume, subpath).Dispose();
        if (!mount.ReadOnly)
            FolderOwners.Admit(top, image, mount.Subpath ?? "", user);
    }

    /// <summary>
    /// Each node of a global or spread service has its own volume, for which no leader gives orders. There the service's first task of
    /// another version is the step of the operation, and a restart changes nothing.
    /// </summary>
    private async Task UpdateUnownedAsync(string name, string stack, string service, string image)
    {
        var top = store.MountpointOf(name);
        if (FolderVersion.ReadComplete(top) is not null && FolderMarks.HasStarted(top, service, image))
            return;
        var status = await this[name].ApplyAsync(new() { Number = 0, Stack = stack, Image = image }, CancellationToken.None);
        if (status.Error is { } error)
            throw new IOException(error);
        FolderMarks.WriteStart(top, service, image);
        Conditions?.Set(ConditionTypes.FilesNotApplied, name, status.Conflicts.Count == 0
            ? null
            : $"volume {name} keeps {string.Join(", ", status.Conflicts)}, which the application has changed");
    }

    /// <summary>The path stays as it is. Its copy is of one instant only if nothing writes to it.</summary>
    private void FillFromHost(VolumeFolder folder, string source, string node, string? ownNode)
    {
        if (!folder.IsEmpty || FolderMarks.ReadImage(folder.Data) is not null)
            return;
        if ((ownNode ?? node) != node)
            throw new IOException($"it is filled from {source} on node {node}: let the service run there once, or use \"orch volume cp\"");
        if (ListBinds(source).FirstOrDefault(bind => bind.Writes).Container is { } writer)
            throw new IOException($"{source} is copied into its volume when container {writer} has stopped writing to it");
        var real = File.ResolveLinkTarget(source, returnFinalTarget: true)?.FullName ?? source;
        folder.Fill(into => Directory.Exists(real)
            ? ImageDirectoryCopier.CopyTo([real], "", into)
            : ImageDirectoryCopier.CopyFile(real, Path.GetFileName(source), into));
        FolderMarks.WriteImage(folder.Data, "");
    }
}
