namespace Orchestrator.Worker.Volumes.Owned;

/// <summary>The agent's say in what the store does with a name that the cluster has a record for. Called on any thread.</summary>
internal interface IVolumeGuard
{
    /// <summary>The reason why no container may mount the volume now; null: it may. Nor does a container create or fill it then.</summary>
    string? Refusal { get; }

    /// <summary>Whether a service uses the volume, even if none of its containers exists at present.</summary>
    bool IsInUse { get; }

    /// <summary>Whether this node makes backups of the volume.</summary>
    bool HasBackups { get; }

    /// <summary>Whether the leader decides which of the project's files the volume has.</summary>
    bool HasFilesOrder { get; }

    /// <summary>Grows while the volume's containers are frozen for it. Only differences have a meaning.</summary>
    TimeSpan FrozenTime { get; }

    /// <summary>Whether the volume's containers are frozen because its lease has ended.</summary>
    bool IsFrozen => false;

    /// <summary>The node's mount of a folder that it serves, through which its own writers go; null: it serves none now.</summary>
    string? SharedMount => null;

    /// <summary>Lets a user that has mounted a shared folder write beside its server.</summary>
    void AdmitDirectWriter()
    {
    }

    /// <summary>Stops the server of a shared folder until the result is disposed; null: the volume is not shared.</summary>
    Task<IDisposable?> SuspendSharingAsync() => Task.FromResult<IDisposable?>(null);

    /// <summary>Called before a container mounts the volume.</summary>
    /// <exception cref="VolumeException">The container must not start.</exception>
    Task MountingAsync(string container);

    /// <summary>Called before an operator's removal of the volume.</summary>
    /// <exception cref="VolumeException">The volume must stay.</exception>
    void Removing(StoredVolume volume);

    /// <summary>Called after the volume or one of its kept copies was removed or changed.</summary>
    void Changed();
}
