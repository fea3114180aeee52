namespace Orchestrator.Worker.Images.Registry;

/// <summary>The downloads of all pulls on this host: a few at a time, and each blob only once.</summary>
/// <param name="maxConcurrent">The maximum number of concurrent downloads.</param>
internal sealed class BlobDownloads(int maxConcurrent) : IDisposable
{
    private readonly Lock gate = new();
    private readonly Dictionary<string, Task> running = new(StringComparer.Ordinal);
    private readonly SemaphoreSlim slots = new(maxConcurrent);
    private int allowed = maxConcurrent;
    private int surplus; // slots that disappear when their downloads end

    public void Dispose() => slots.Dispose();

    /// <summary>Changes how many run at the same time. Downloads that have begun go on.</summary>
    internal void SetLimit(int maxConcurrent)
    {
        lock (gate)
        {
            var more = maxConcurrent - allowed - surplus;
            allowed = maxConcurrent;
            surplus = Math.Max(0, -more);
            if (more > 0)
                slots.Release(more);
            while (surplus > 0 && slots.Wait(0))
                surplus--;
        }
    }

    /// <summary>
    /// Downloads a blob unless this host has it or another pull is downloading it. If that pull fails or is cancelled, a waiting one
    /// downloads the blob itself: its credentials may be accepted where the other's were refused.
    /// </summary>
    internal async Task EnsureAsync(string digest, Func<bool> isHere, Func<Task> download, CancellationToken stop)
    {
        while (!isHere())
        {
            var mine = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            var joined = Join(digest, mine.Task);
            if (joined != mine.Task)
            {
                await joined.WaitAsync(stop);
                continue;
            }
            try
            {
                await slots.WaitAsync(stop);
                try
                {
                    await download();
                }
                finally
                {
                    Leave();
                }
            }
            finally
            {
                End(digest);
                mine.SetResult();
            }
        }
    }

    /// <summary>Returns the download that is running; the caller's own if there was none.</summary>
    private Task Join(string digest, Task mine)
    {
        lock (gate)
            return running.TryAdd(digest, mine) ? mine : running[digest];
    }

    private void Leave()
    {
        lock (gate)
        {
            if (surplus > 0)
                surplus--;
            else
                slots.Release();
        }
    }

    private void End(string digest)
    {
        lock (gate)
            running.Remove(digest);
    }
}
