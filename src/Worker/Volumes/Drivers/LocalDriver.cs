using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Plan;

namespace Orchestrator.Worker.Volumes.Drivers;

/// <summary>Volumes that are directories of this host. If a volume has a device, it is mounted there while a container uses it.</summary>
internal sealed class LocalDriver : IVolumeDriver
{
    public Task<StoredVolume> CreateAsync(VolumeFolder folder, StoredVolume volume)
    {
        VolumeException.Guard($"create volume {volume.Name}", () => folder.Create(volume));
        return Task.FromResult(volume);
    }

    public Task RemoveAsync(VolumeEntry entry, DeletionProof proof)
    {
        // Unmount first: deleting through a mount would delete the files on the volume's device.
        VolumeException.Guard($"remove volume {entry.Volume!.Name}", () =>
        {
            if (DeviceMountPlan.FromOptions(entry.Volume.Options) is not null)
                VolumeDevice.Unmount(entry.Folder.Data);
            if (Mounts.Below(entry.Folder.Data) is [var point, ..])
                throw new VolumeException(
                    VolumeFault.Conflict, $"remove {entry.Volume.Name}: orch did not mount {point}: unmount it first");
            entry.Folder.Delete(proof);
        });
        return Task.CompletedTask;
    }

    public Task<string> MountAsync(VolumeEntry entry, string user, Func<string, bool>? fill)
    {
        var name = entry.Volume!.Name;
        if (DeviceMountPlan.FromOptions(entry.Volume.Options) is { } device)
        {
            if (!Mounts.IsMounted(entry.Folder.Data))
                VolumeException.Guard($"mount volume {name}", () => VolumeDevice.Mount(device, entry.Folder.Data));
            if (fill is not null && !device.IsReadOnly && entry.Mounted.Count == 0 && entry.Folder.IsEmpty)
                VolumeException.Guard($"fill volume {name}", () => VolumeDevice.Fill(entry.Folder.Data, fill));
        }

        entry.Mounted.Add(user);
        return Task.FromResult(entry.Folder.Data);
    }

    public Task UnmountAsync(VolumeEntry entry, string user)
    {
        entry.Mounted.Remove(user);
        if (entry.Mounted.Count == 0 && DeviceMountPlan.FromOptions(entry.Volume!.Options) is not null)
            VolumeException.Guard($"unmount volume {entry.Volume.Name}", () => VolumeDevice.Unmount(entry.Folder.Data));
        return Task.CompletedTask;
    }
}
