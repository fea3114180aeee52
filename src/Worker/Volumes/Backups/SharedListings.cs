using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>Lists the snapshots of these volumes, the oldest first; null if the repository does not exist.</summary>
internal delegate Task<IReadOnlyList<BackupSnapshot>?> ListVolumes(IReadOnlyList<string> volumes, CancellationToken stop);

/// <summary>
/// Lets the volumes that need their snapshots at the same moment share one run of restic. Each run derives the repository's key from its
/// password, which takes half a second of CPU time by design. A run begins after all its requests, so no result is old. Thread-safe.
/// </summary>
internal sealed class SharedListings(TimeProvider time)
{
    /// <summary>The requests for the volumes of a stack arrive within this time.</summary>
    internal static readonly TimeSpan GatherTime = TimeSpan.FromMilliseconds(30);

    private readonly Lock guard = new();
    private readonly Dictionary<string, Batch> gathering = new(StringComparer.Ordinal);

    /// <param name="login">See <see cref="ResticClient.LoginDigest"/>.</param>
    /// <param name="list">Is called only for the first request of a batch, and has ended when that request returns.</param>
    internal async Task<IReadOnlyList<BackupSnapshot>?> ListAsync(string login, string volume, ListVolumes list, CancellationToken stop)
    {
        while (true)
        {
            try
            {
                return (await JoinAsync(login, volume, list, stop))?.Where(snapshot => snapshot.Volume == volume).ToList();
            }
            catch (BatchAbandonedException)
            {
                stop.ThrowIfCancellationRequested(); // the other requests begin a new batch
            }
        }
    }

    private Task<IReadOnlyList<BackupSnapshot>?> JoinAsync(string login, string volume, ListVolumes list, CancellationToken stop)
    {
        lock (guard)
        {
            if (gathering.TryGetValue(login, out var open))
            {
                open.Volumes.Add(volume);
                return open.Result!.WaitAsync(stop);
            }

            var batch = gathering[login] = new() { Volumes = [volume] };
            return batch.Result = RunAsync(login, list, stop);
        }
    }

    private async Task<IReadOnlyList<BackupSnapshot>?> RunAsync(string login, ListVolumes list, CancellationToken stop)
    {
        await Task.Delay(GatherTime, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var volumes = Close(login);
        try
        {
            stop.ThrowIfCancellationRequested();
            return await list(volumes, stop);
        }
        catch (Exception failure) when (stop.IsCancellationRequested)
        {
            throw new BatchAbandonedException(failure);
        }
    }

    private List<string> Close(string login)
    {
        lock (guard)
        {
            gathering.Remove(login, out var batch);
            return [.. batch!.Volumes.Distinct(StringComparer.Ordinal)];
        }
    }

    private sealed class Batch
    {
        internal required List<string> Volumes { get; init; }

        internal Task<IReadOnlyList<BackupSnapshot>?>? Result { get; set; }
    }

    /// <summary>The first request of a batch was cancelled, and has taken its restic along.</summary>
    private sealed class BatchAbandonedException(Exception cause) : OperationCanceledException(cause.Message, cause);
}
