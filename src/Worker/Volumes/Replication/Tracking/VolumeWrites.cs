namespace Orchestrator.Worker.Volumes.Replication.Tracking;

/// <summary>A received copy's log, which holds for the manifest of its last copy and for every later one.</summary>
/// <param name="CheckedUntil">The time up to which <see cref="CheckPlan"/> has been followed.</param>
/// <param name="ReadAt">The time of the last scan that relied on no log.</param>
internal sealed record CopyLog(WriteLog Log, TimeSpan CheckedUntil, TimeSpan ReadAt);

/// <summary>Keeps the logs of one volume's received copies from copy to copy. Thread-safe.</summary>
internal sealed class VolumeWrites(WriteTracker tracker, TimeProvider time)
{
    /// <summary>The sender does not learn that a received copy is gone, so the log that was used least recently makes way.</summary>
    private const int MaxReplicas = 12;

    private readonly Lock gate = new();
    private readonly List<(long Key, CopyLog Kept)> replicas = [];
    private readonly long created = time.GetTimestamp();
    private volatile bool isDistrusted;
    private volatile string? failure;
    private bool isStarted;

    /// <summary>Gets each new reason for which writes cannot be tracked.</summary>
    internal required Action<string> Unavailable { get; init; }

    /// <summary>Gets the path of the first file that has changed without an event.</summary>
    internal required Action<string> Missed { get; init; }

    /// <summary>The reason for which the last scan got no log.</summary>
    internal string? Failure => isDistrusted ? "the kernel did not report a change" : failure;

    internal bool IsDistrusted => isDistrusted;

    internal TimeSpan Now => time.GetElapsedTime(created);

    /// <summary>Only between this and <see cref="Stop"/> does a log outlast its copy.</summary>
    internal void Start()
    {
        lock (gate)
            isStarted = true;
    }

    internal void Stop()
    {
        lock (gate)
        {
            isStarted = false;
            Trim();
        }
    }

    internal WriteLog? TryBegin(string scratch, ulong device)
    {
        try
        {
            var log = isDistrusted ? null : tracker.Begin(scratch, device);
            failure = null;
            return log;
        }
        catch (IOException e)
        {
            if (failure != e.Message)
                Unavailable(failure = e.Message);
            return null;
        }
    }

    /// <summary>The caller owns the log until it calls <see cref="Keep"/>.</summary>
    internal CopyLog? Take(long key)
    {
        lock (gate)
        {
            var (_, kept) = replicas.Find(received => received.Key == key);
            replicas.RemoveAll(received => received.Key == key);
            return kept;
        }
    }

    internal void Keep(long key, CopyLog log)
    {
        lock (gate)
        {
            Take(key)?.Log.Dispose();
            replicas.Add((key, log));
            Trim();
        }
    }

    /// <summary>Ends the use of logs, so that every received copy's next pass reads all files for which it has relied on one.</summary>
    internal void Distrust(string path)
    {
        lock (gate)
        {
            if (isDistrusted)
                return;
            isDistrusted = true;
            Trim();
        }

        Missed(ReplicationException.Printable(path));
    }

    private void Trim()
    {
        while (replicas.Count > (isStarted && !isDistrusted ? MaxReplicas : 0))
            Take(replicas[0].Key)!.Log.Dispose();
    }
}
