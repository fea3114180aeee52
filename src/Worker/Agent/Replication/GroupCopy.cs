using System.Collections.Concurrent;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Agent.Standbys;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Replication;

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
    private volatile bool hasAllParts;

    internal GroupCopy(StackCopy stack, CopyTarget target, CopyKind kind, VolumeServices services)
    {
        (Stack, Target, Kind, this.services, sent) = (stack, target, kind, services, new(target.Volumes.Count));
        Idle = new(() => [.. Parts], services);
    }

    internal StackCopy Stack { get; }

    internal CopyTarget Target { get; }

    internal NodeId Node => Target.Node;

    internal CopyKind Kind { get; }

    internal IReadOnlyList<string> Volumes => Target.Volumes;

    /// <summary>The <see cref="Stack"/> sets it before any part is sent.</summary>
    internal GroupCommitRequest? Commit { get; set; }

    /// <inheritdoc cref="PlannedCommit.IsLast"/>
    internal bool CommitsLast { get; set; }

    /// <summary>All parts have joined with the same <see cref="VolumeCopy.Unchanged"/> copy, so nothing is frozen or sent.</summary>
    internal bool IsIdle { get; private set; }

    /// <summary>For the time after the copy has succeeded.</summary>
    internal IdleCheck Idle { get; }

    /// <summary>The time at which the last part has joined. A part of a final copy joins after its writers have ended.</summary>
    internal DateTimeOffset BeganAt { get; private set; }

    /// <summary>It still waits for a part.</summary>
    internal bool IsOpen => !IsAborted && !hasAllParts;

    internal bool HasAllParts => hasAllParts;

    /// <summary>That of the slowest part.</summary>
    internal CopyStage Stage => Parts.Min(part => part.Stage);

    internal IEnumerable<VolumeCopy> Parts => Volumes.Select(name => parts[name]);

    private bool IsAborted => Volatile.Read(ref abort) is not null;

    internal bool Awaits(string volume) => !IsAborted && Volumes.Contains(volume, StringComparer.Ordinal) && !parts.ContainsKey(volume);

    /// <summary>Calls do not overlap.</summary>
    internal void Add(VolumeCopy part)
    {
        BeganAt = services.Time.GetUtcNow();
        Invariant.Assert(parts.TryAdd(part.Name, part), "a volume joins a copy once");
        IsIdle = part.Unchanged is not null && parts.Values.All(other => other.Unchanged == part.Unchanged);
        hasAllParts = parts.Count == Volumes.Count;
        changed.NotifyAll();
    }

    /// <summary>Ends the copy and those of its stack without an error, so that their parts join other ones.</summary>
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
                await Stack.BeginAsync(this, ends);
                result = IsIdle ? await TryKeepAsync(part, ends) : await SendAsync(part, ends);
            }, stop);
        }
        catch (Exception e) when (!LoopWork.EndsProcess(e))
        {
            var isOwn = !stop.IsCancellationRequested && !IsAborted && Stack.AssignFailure(this, part);
            End(isOwn ? new(part.Name, e) : new("", null));
            stop.ThrowIfCancellationRequested();
            if (abort!.Volume == part.Name)
                throw;
        }
        finally
        {
            part.Unchanged = null; // or each copy would keep all earlier ones in memory
        }

        if (result is not null || abort!.Error is not { } error)
            return result;
        var reason = $"it is copied together with volume {abort.Volume}, which has failed: {error.Message}";

        // Any part may be the first to find a node unreachable, and each other text would be a log entry.
        throw error is ReplicationException ? new ReplicationException(reason, error) : new IOException(error.Message, error);
    }

    private async Task<CopyResult> SendAsync(VolumeCopy part, CancellationToken stop)
    {
        await part.SendAsync(this, stop);
        Stack.End(part);
        await sent.ArriveAsync(ReportAsync, stop);
        return part.Result!;
    }

    /// <summary>Returns the result of the unchanged copy. Null: a volume has been written, so all begin again.</summary>
    private async Task<CopyResult?> TryKeepAsync(VolumeCopy part, CancellationToken stop)
    {
        if (!await Stack.IsStillIdleAsync(part, stop))
        {
            Cancel();
            return null;
        }

        Stack.End(part);
        return part.Unchanged!.parts[part.Name].Result;
    }

    private void End(Abort reason)
    {
        if (Interlocked.CompareExchange(ref abort, reason, null) is not null)
            return;
        changed.NotifyAll();
        Stack.Cancel();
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
