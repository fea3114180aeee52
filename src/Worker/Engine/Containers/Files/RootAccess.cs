using System.Collections.Immutable;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime.Spec;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Engine.Containers.Supervision;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Worker.Engine.Containers.Files;

/// <summary>Opens the container's root from outside, whether it is running or not.</summary>
internal sealed class RootAccess(ContainerServices services, RecordedContainer recorded)
{
    private static long uses;

    /// <summary>
    /// Refuses to write into a container with a user namespace: directories that are copied up from its image would keep the host's ids.
    /// </summary>
    /// <exception cref="ContainerConflictException">The container has a user namespace.</exception>
    internal static void RefuseRemapped(StoredContainer container)
    {
        if (container.Remap is not null)
        {
            throw new ContainerConflictException(
                $"container {container.Id} has a user namespace, so files cannot be copied into it: "
                + "copy with tar through 'exec', or run it with --userns=host");
        }
    }

    /// <param name="write">Whether changes are kept. The container must then not start before the root is closed.</param>
    internal async Task<OpenedRoot> OpenAsync(bool write)
    {
        if (recorded.State.Pid > 0)
            return new OpenedRoot(FileOps.OpenDirectory($"/proc/{recorded.State.Pid}/root"), null, () => Task.CompletedTask);
        if (recorded.State.Status is ContainerStatus.Removing or ContainerStatus.Dead)
            throw new ContainerConflictException($"container {recorded.Id} is marked for removal: its files cannot be reached");
        return await MountAsync(recorded.Container, write);
    }

    private async Task<OpenedRoot> MountAsync(StoredContainer container, bool write)
    {
        var layers = await services.Images.AcquireLayersAsync(container.ImageId, container.Id, CancellationToken.None);
        var user = $"files-{Interlocked.Increment(ref uses)}"; // of the volumes, which know their users by name
        var volumeNames = container.Volumes.Where(v => v.IsInStore).Select(v => v.Name).Distinct(StringComparer.Ordinal).ToList();
        var pins = new List<string>();
        var paths = new Dictionary<string, string>(StringComparer.Ordinal);
        async Task DropAsync()
        {
            foreach (var name in volumeNames)
                await services.Volumes.UnmountAsync(name, user, null);
        }

        try
        {
            foreach (var name in volumeNames)
            {
                var data = await services.Volumes.MountAsync(name, user, null, null);
                paths[name] = write ? services.Volumes.OpenForWriter(name, data) : data;
            }

            foreach (var mount in container.Volumes.Where(v => v.IsSharedFolder))
                paths[mount.Name] = services.SharedFolders!.Find(mount.Name);
            var binds = Binds(container, volume =>
            {
                if (volume.Subpath is null)
                    return paths[volume.Name];
                pins.Add(services.Volumes.Pin(volume.Name, paths[volume.Name], volume.Subpath, user, pins.Count));
                return pins[^1];
            });
            var mounts = await Task.Run(
                () => ContainerRoot.Mount(
                    recorded.Directory, layers.LowerDirs, binds,
                    !write ? RootWriteMode.Lost : container.HostConfig.ReadonlyRootfs ? RootWriteMode.Refused : RootWriteMode.Kept,
                    recorded.State.Status == ContainerStatus.Created ? container.Config.WorkingDir : null));
            return new OpenedRoot(mounts.Root, mounts, DropAsync);
        }
        catch (VolumeException e)
        {
            await DropAsync();
            throw new IOException(e.Message, e);
        }
        catch
        {
            await DropAsync();
            throw;
        }
        finally
        {
            pins.ForEach(VolumeStore.Unpin);
        }
    }

    /// <summary>The binds of the request, the volumes and the generated files, in the order of their depth.</summary>
    /// <param name="find">Returns the directory of a mounted volume, or of its subfolder.</param>
    private ImmutableArray<OciMount> Binds(StoredContainer container, Func<StoredMount, string> find)
    {
        var own = container.Volumes.Select(v => BindMounts.Create(v, v.Type == "volume" ? find(v) : v.Source)).ToList();
        var generated = SpecPlan.GeneratedFiles.Where(f => File.Exists(recorded.Directory.File(f.Name))).Select(f => new OciMount
        {
            Destination = f.Target, Source = recorded.Directory.File(f.Name), Type = "bind", Options = ["bind", "rw"],
        });
        var binds = services.DockerSocket.Resolve(MountPlan.Build(container.HostConfig, []).Mounts).Where(m => m.Type == "bind").Concat(own)
            .ToList();
        return [.. binds.Concat(generated.Where(g => !binds.Exists(b => b.Destination == g.Destination)))
            .OrderBy(m => m.Destination.Count(c => c == '/'))];
    }
}

/// <summary>A container's root and the mounts to release after its use.</summary>
internal sealed class OpenedRoot(SafeFileHandle root, PrivateMounts? mounts, Func<Task> drop) : IAsyncDisposable
{
    private bool dropped;

    internal SafeFileHandle Root => root;

    public async ValueTask DisposeAsync()
    {
        if (dropped)
            return;
        dropped = true;
        root.Dispose();
        mounts?.Dispose();
        await drop();
    }
}
