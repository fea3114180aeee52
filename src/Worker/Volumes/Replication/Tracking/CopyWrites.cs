namespace Orchestrator.Worker.Volumes.Replication.Tracking;

/// <summary>The logs of one copy: that of the received copy's committed manifest, and that of the last pass.</summary>
internal sealed class CopyWrites : IDisposable
{
    /// <summary>After a move no check can repair a missed write, so a copy before it reads everything, unless one has lately.</summary>
    private static readonly TimeSpan MoveCheckInterval = TimeSpan.FromHours(1);

    private readonly VolumeWrites volume;
    private readonly long key;
    private CopyLog? committed, current;

    /// <param name="key">The received copy's key.</param>
    internal CopyWrites(VolumeWrites volume, long key)
    {
        (this.volume, this.key) = (volume, key);
        current = committed = volume.Take(key);
    }

    /// <summary>The last pass has watched files, but its log may be incomplete.</summary>
    internal bool HasLog => current is not null;

    /// <summary>The log of the last pass, if it can be relied on.</summary>
    internal WriteLog? FindLog() => !volume.IsDistrusted && current?.Log.IsComplete() == true ? current.Log : null;

    /// <summary>For a scan that only consults the log.</summary>
    internal ScanWrites Consult() => new(volume, FindLog());

    /// <summary>For a scan that also begins a log of its own.</summary>
    internal ScanWrites Watch() => new(volume, FindLog()) { Watches = true };

    /// <summary>Runs a pass while the writers run. It checks the log, and its own log then replaces that.</summary>
    internal void RunPass(CopyRequest request, TimeSpan checkInterval, Action<ScanWrites> pass)
    {
        var (now, former) = (volume.Now, FindLog());
        var isFull = former is null || (request.IsBeforeMove && now - current!.ReadAt > MoveCheckInterval);
        using var scan = new ScanWrites(volume, former)
        {
            Watches = true, Checked = isFull ? (0, 1) : (current!.CheckedUntil / checkInterval, now / checkInterval),
        };
        pass(scan);
        Replace(scan.TakeLog() is { } log ? new(log, now, isFull ? volume.Now : current!.ReadAt) : null);
    }

    /// <summary>Call it when the received copy has the copy, and the manifests before the last one are deleted.</summary>
    internal void Commit()
    {
        if (committed != current)
            committed?.Log.Dispose();
        committed = current;
    }

    public void Dispose()
    {
        Replace(null);
        if (committed is not null)
            volume.Keep(key, committed);
    }

    private void Replace(CopyLog? next)
    {
        if (current != committed)
            current?.Log.Dispose();
        current = next;
    }
}
