using System.Collections.Concurrent;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>
/// One copy of a group's volumes to one node. The job of each volume sends its own part. The parts begin together, share a freeze, and
/// succeed or fail together. Thread-safe.
/// </summary>
internal sealed class GroupCopy
{
    private static readonly TimeSpan JoinTimeout = TimeSpan.FromSeconds(30);

    private readonly VolumeServices services;
    private readonly ConcurrentDictionary<string, VolumeCopy> parts = new(StringComparer.Ordinal);
    private readonly AsyncSignal changed = new();
    private readonly GroupBarrier sent;
    private Abort? abort;

    internal GroupCopy(NodeId node, CopyKind kind, IReadOnlyList<string> volumes, VolumeServices services)
    {
        (Node, Kind, Volumes, this.services, sent) = (node, kind, volumes, services, new(volumes.Count));
        Commit = volumes.Count > 1 ? new(Guid.NewGuid().ToString("N"), volumes.Count) : null;
        Idle = new(() => [.. Parts], services);
        Freeze = new(
            volumes.Count, stop => VolumeFreezer.FreezeAllAsync(Parts.Select(part => part.Volume.Freezer), stop),
            instant => Task.WhenAll(Parts.Select(part => part.RecordAsync(instant))), services.Time);
    }

    internal NodeId Node { get; }

    internal CopyKind Kind { get; }

    internal IReadOnlyList<string> Volumes { get; }

    internal GroupCommitRequest? Commit { get; }

    internal GroupFreeze Freeze { get; }

    /// <summary>For the time after the copy has succeeded.</summary>
    internal IdleCheck Idle { get; }

    /// <summary>The time at which the last part has joined. A part of a final copy joins after its writers have ended.</summary>
    internal DateTimeOffset BeganAt { get; private set; }

    /// <summary>It still waits for a part.</summary>
    internal bool IsOpen => !IsAborted && parts.Count < Volumes.Count;

    private bool IsAborted => Volatile.Read(ref abort) is not null;

    private IEnumerable<VolumeCopy> Parts => Volumes.Select(name => parts[name]);

    internal bool Awaits(string volume) => !IsAborted && Volumes.Contains(volume, StringComparer.Ordinal) && !parts.ContainsKey(volume);

    /// <summary>Calls do not overlap.</summary>
    internal void Add(VolumeCopy part)
    {
        BeganAt = services.Time.GetUtcNow();
        Invariant.Assert(parts.TryAdd(part.Name, part), "a volume joins a copy once");
        changed.NotifyAll();
    }

    /// <summary>Ends the copy without an error, so that its parts join another one.</summary>
    internal void Cancel() => End(new("", null));

    /// <summary>Returns when the node has all parts. Null: see <see cref="Cancel"/>.</summary>
    /// <exception cref="IOException">This part or another one has failed.</exception>
    internal async Task<CopyResult?> TrySendAsync(VolumeCopy part, CancellationToken stop)
    {
        CopyResult? result = null;
        using var cancelling = stop.Register(Cancel);
        try
        {
            await changed.UntilAsync(() => !IsOpen, JoinTimeout, services.Time, stop);
            if (Volumes.FirstOrDefault(Awaits) is { } missing)
                throw new IOException($"it is copied together with volume {missing}, which is not ready: see that volume's problems");
            await changed.RunWhileAsync(() => !IsAborted, async ends =>
            {
                ends.ThrowIfCancellationRequested();
                await part.SendAsync(this, ends);
                await sent.ArriveAsync(ReportAsync, ends);
                result = part.Result;
            }, stop);
        }
        catch (Exception e) when (!LoopWork.EndsProcess(e))
        {
            End(new(part.Name, stop.IsCancellationRequested ? null : e));
            stop.ThrowIfCancellationRequested();
            if (abort!.Volume == part.Name)
                throw;
        }

        if (result is not null || abort!.Error is not { } error)
            return result;
        var reason = $"it is copied together with volume {abort.Volume}, which has failed: {error.Message}";

        // Any part may be the first to find a node unreachable, and each other text would be a log entry.
        throw error is ReplicationException ? new ReplicationException(reason, error) : new IOException(error.Message, error);
    }

    private void End(Abort reason)
    {
        Interlocked.CompareExchange(ref abort, reason, null);
        changed.NotifyAll();
    }

    private Task ReportAsync()
    {
        Invariant.Assert(
            Parts.All(part => part.Result!.Mark.SnapshotTime == Parts.First().Result!.Mark.SnapshotTime), "a group has one instant");
        services.Reporter.ChangeAll(Volumes, name => parts[name].Report(parts[name].Result!.Mark.SnapshotTime));
        return Task.CompletedTask;
    }

    /// <param name="Error">Null: the copy was cancelled.</param>
    private sealed record Abort(string Volume, Exception? Error);
}
