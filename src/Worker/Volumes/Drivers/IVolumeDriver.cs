namespace Orchestrator.Worker.Volumes.Drivers;

/// <summary>Makes volumes and mounts them. Each call is one of the volume's operations, which run one at a time.</summary>
internal interface IVolumeDriver
{
    /// <summary>Makes the volume, with its folder and record.</summary>
    Task<StoredVolume> CreateAsync(VolumeFolder folder, StoredVolume volume);

    /// <summary>Deletes the volume with its data.</summary>
    Task RemoveAsync(VolumeEntry entry, DeletionProof proof);

    /// <summary>Mounts the volume for a user, unless it is mounted for this user already. Returns the directory to bind.</summary>
    /// <param name="fill">Copies the image's content into a directory that is empty; null: nothing is copied.</param>
    Task<string> MountAsync(VolumeEntry entry, string user, Func<string, bool>? fill);

    /// <summary>Ends a user's mount.</summary>
    Task UnmountAsync(VolumeEntry entry, string user);
}
