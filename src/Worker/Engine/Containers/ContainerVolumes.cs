using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Engine.ProjectFiles;
using Orchestrator.Worker.Engine.SharedFolders;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>A container's use of volumes: it is their user while it exists, and they are mounted while it runs.</summary>
internal sealed class ContainerVolumes(VolumeStore store, ILogger log)
{
    /// <summary>Null if the owner starts no container.</summary>
    internal FolderVolumes? Folders { get; init; }

    /// <inheritdoc cref="Folders"/>
    internal SharedFolderBinds? SharedFolders { get; init; }

    /// <summary>
    /// Creates missing volumes, registers the container as a user of all, and copies image content into empty ones. Repeating it does no
    /// harm.
    /// </summary>
    internal async Task HoldAsync(StoredContainer container, ImmutableArray<string> layers, CancellationToken stop)
    {
        try
        {
            foreach (var mount in Volumes(container))
                await store.HoldAsync(Request(mount), container.Id, stop);

            // Of several targets of one volume, the first at which the image has files fills it.
            foreach (var mount in container.Volumes.Where(mount => mount is { IsInStore: true, NoCopy: false }))
                await store.FillAsync(mount.Name, Fill(mount, layers));
        }
        catch (VolumeException e)
        {
            throw Translated(e);
        }
    }

    /// <summary>
    /// Mounts the volumes' devices. Returns the binds for the runtime, and the pins to release once the runtime has made the binds.
    /// </summary>
    internal async Task<MountedVolumes> MountAsync(StoredContainer container, ImmutableArray<string> layers)
    {
        var (volumes, inherited) = (ImmutableArray.CreateBuilder<OciMount>(), ImmutableArray.CreateBuilder<OciMount>());
        var (pins, bindsSharedMount) = (new List<string>(), false);
        try
        {
            await HoldMissingAsync(container, layers);
            foreach (var mount in container.Volumes)
            {
                var source = mount.Source;
                if (mount.Type == "volume")
                {
                    source = mount.IsSharedFolder
                        ? await BindSharedAsync(container, mount, layers)
                        : await MountAsync(container, mount, layers);
                    bindsSharedMount |= SharedFolders?.IsMountPoint(mount.Name, source) == true;
                    if (mount.Subpath is not null)
                    {
                        source = store.Pin(mount.Name, source, mount.Subpath, container.Id, pins.Count);
                        pins.Add(source);
                    }
                }

                (mount.Type == "volume" ? volumes : inherited).Add(BindMounts.Create(mount, source));
            }

            var launchLock = bindsSharedMount ? await SharedFolders!.LockLaunchAsync() : null;
            return new MountedVolumes(volumes.ToImmutable(), inherited.ToImmutable(), pins) { LaunchLock = launchLock };
        }
        catch (Exception e)
        {
            pins.ForEach(VolumeStore.Unpin);
            await UnmountAsync(container);
            if (e is VolumeException volume)
                throw Translated(volume);
            throw;
        }
    }

    /// <summary>
    /// Called when the container has ended. A failure is only logged, so that it does not keep the container from ending.
    /// </summary>
    internal async Task UnmountAsync(StoredContainer container)
    {
        foreach (var mount in Volumes(container))
        {
            try
            {
                Folders?.Release(container.Id, mount);
                await store.UnmountAsync(mount.Name, container.Id, new VolumeUse(mount.Destination, mount.ReadOnly));
            }
            catch (Exception e) when (!LoopWork.EndsProcess(e))
            {
                log.ContainerWorkFailed(e, container.Id, "unmounting a volume");
            }
        }
    }

    /// <summary>
    /// Called when the container is removed. On request, also removes its anonymous volumes that no other container uses.
    /// </summary>
    internal async Task ReleaseAsync(StoredContainer container, bool removeAnonymous)
    {
        try
        {
            await store.ReleaseAsync(Volumes(container).Select(v => v.Name), container.Id);
            if (!removeAnonymous)
                return;
            foreach (var mount in Volumes(container).Where(v => v.Anonymous))
                await store.RemoveUnusedAsync(mount.Name, CancellationToken.None);
        }
        catch (VolumeException e)
        {
            throw Translated(e);
        }
    }

    private async Task<string> MountAsync(StoredContainer container, StoredMount mount, ImmutableArray<string> layers)
    {
        var use = new VolumeUse(mount.Destination, mount.ReadOnly) { Request = Request(mount) };
        var source = await store.MountAsync(mount.Name, container.Id, use, mount.NoCopy ? null : Fill(mount, layers));

        // A task without the key outlasts the share, as in the update that removes the key.
        if (!mount.ReadOnly && container.Config.Labels.ContainsKey(TaskLabels.TaskId))
            store.AdmitDirectWriter(mount.Name);
        else if (!mount.ReadOnly && store.OpenForWriter(mount.Name, source) != source)
            return await BindSharedAsync(container, mount, layers);
        return Folders is { } folders
            ? await folders.PrepareAsync(container.Config.Labels, mount, () => UserOf(container, layers)) ?? source
            : source;
    }

    private async Task<string> BindSharedAsync(StoredContainer container, StoredMount mount, ImmutableArray<string> layers)
    {
        var source = SharedFolders!.Find(mount.Name);
        if (!mount.NoCopy)
            await SharedFolders.FillAsync(mount.Name, Fill(mount, layers));
        await Folders!.PrepareSharedAsync(source, container.Config.Labels, mount, () => UserOf(container, layers));
        return source;
    }

    private async Task HoldMissingAsync(StoredContainer container, ImmutableArray<string> layers)
    {
        if (Volumes(container).Any(v => store.Find(v.Name)?.Users.Contains(container.Id) != true))
            await HoldAsync(container, layers, CancellationToken.None);
    }

    private static OciUser UserOf(StoredContainer container, ImmutableArray<string> layers) =>
        ContainerUser.Find(layers, container.Config.User ?? "", container.HostConfig.GroupAdd).Ids;

    private static IEnumerable<StoredMount> Volumes(StoredContainer container) =>
        container.Volumes.Where(v => v.IsInStore).DistinctBy(v => v.Name, StringComparer.Ordinal);

    private static Func<string, bool> Fill(StoredMount mount, ImmutableArray<string> layers) => into =>
    {
        var isFilled = mount.Subpath is null && ImageDirectoryCopier.CopyTo(layers, mount.Destination, into);
        if (isFilled && mount.Labels.ContainsKey(StackSpec.NamespaceLabel))
            FolderMarks.WriteFill(into);
        return isFilled;
    };

    private static VolumeCreateRequest Request(StoredMount mount) => new()
    {
        Name = mount.Name,
        Driver = mount.Driver,
        DriverOpts = mount.Options,
        Labels = mount.Anonymous
            ? new Dictionary<string, string>(mount.Labels, StringComparer.Ordinal) { [VolumeStore.AnonymousLabel] = "" }
            : mount.Labels,
    };

    /// <summary>Turns a volume's exception into a container's, because callers know only those.</summary>
    private static Exception Translated(VolumeException e) => e.Fault switch
    {
        VolumeFault.Invalid or VolumeFault.NotFound => new InvalidContainerException("HostConfig.Mounts", e.Message),
        VolumeFault.Conflict => new ContainerConflictException(e.Message),
        _ => new IOException(e.Message, e),
    };
}

/// <summary>The mounts of a container's start.</summary>
/// <param name="Volumes">The container's volumes.</param>
/// <param name="Inherited">Directories of the host that come from other containers (<c>--volumes-from</c>).</param>
/// <param name="Pins">Released when the runtime has made the mounts.</param>
internal sealed record MountedVolumes(ImmutableArray<OciMount> Volumes, ImmutableArray<OciMount> Inherited, IReadOnlyList<string> Pins)
{
    /// <summary>See <see cref="SharedFolderBinds.LockLaunchAsync"/>. It is released with the pins.</summary>
    internal IDisposable? LaunchLock { get; init; }

    internal bool HasSharedFolder => LaunchLock is not null;

    internal void Unpin()
    {
        LaunchLock?.Dispose();
        foreach (var pin in Pins)
            VolumeStore.Unpin(pin);
    }
}
