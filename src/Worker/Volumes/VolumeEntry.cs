namespace Orchestrator.Worker.Volumes;

/// <summary>One volume's entry in the store. Operations on a volume run one at a time, in the order in which they were requested.</summary>
internal sealed class VolumeEntry(VolumeFolder folder)
{
    private Task last = Task.CompletedTask;

    internal VolumeFolder Folder { get; } = folder;

    /// <summary>Null while the volume does not exist. Only the volume's own operations change it, holding the store's lock.</summary>
    internal StoredVolume? Volume { get; set; }

    /// <summary>Containers that use it.</summary>
    internal HashSet<string> Users { get; } = new(StringComparer.Ordinal);

    /// <summary>
    /// Containers in which the volume is mounted now. If the volume has a device, the device is mounted while this set is not empty.
    /// </summary>
    internal HashSet<string> Mounted { get; } = new(StringComparer.Ordinal);

    /// <summary>The mount point of a plugin's volume; empty: it is not mounted.</summary>
    internal string Mountpoint { get; set; } = "";

    /// <summary>Containers that no longer use a plugin's volume, and that the plugin still counts.</summary>
    internal HashSet<string> StaleMounts { get; } = new(StringComparer.Ordinal);

    /// <summary>The number of operations that have not ended. Protected by the store's lock.</summary>
    internal int Pending { get; set; }

    /// <summary>Queues an operation. The caller holds the store's lock.</summary>
    internal Task<T> Enqueue<T>(Func<Task<T>> work, TaskScheduler scheduler)
    {
        var next = last.ContinueWith(_ => work(), CancellationToken.None, TaskContinuationOptions.None, scheduler).Unwrap();
        last = next;
        return next;
    }
}
