namespace Orchestrator.Worker.Volumes.Replication;

/// <summary>A folder that holds one instant of a volume until it is disposed. Its user only reads it.</summary>
public sealed class VolumeSnapshot : IAsyncDisposable
{
    private Func<Task>? release;

    internal VolumeSnapshot(string folder, DateTimeOffset instant, Func<Task> release) =>
        (Folder, SnapshotTime, this.release) = (folder, instant, release);

    /// <summary>The same path for every snapshot of the volume.</summary>
    public string Folder { get; }

    public DateTimeOffset SnapshotTime { get; }

    /// <inheritdoc cref="CopyResult.IsRepaired"/>
    public bool IsRepaired { get; init; }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref release, null) is { } once)
            await once();
    }
}
