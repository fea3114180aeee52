using System.Collections.Immutable;
using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Worker.Agent.Standbys;

/// <summary>A copy that no node has confirmed so far.</summary>
/// <param name="Duration">The time from the first attempt to the last one.</param>
/// <param name="RetryAfter">The rest of the pause before the next attempt.</param>
internal sealed record UnconfirmedCopy(TimeSpan Duration, TimeSpan RetryAfter)
{
    /// <inheritdoc cref="CopyRefusal.IsFinal"/>
    public bool IsFinal { get; init; }
}

/// <summary>
/// The only source of a <see cref="CopyConfirmation"/>. It calls the holder itself, because the managers show a dead node as ready until
/// its heartbeats are overdue, and again after an election. Thread-safe.
/// </summary>
internal sealed class CopyConfirmer(VolumeContext volume)
{
    private static readonly Backoff Retry = new() { First = TimeSpan.FromSeconds(1), Max = TimeSpan.FromMinutes(1) };

    private readonly VolumeServices services = volume.Services;
    private ImmutableDictionary<string, FailedCalls> failed = ImmutableDictionary<string, FailedCalls>.Empty;

    internal CopyVerifier Verifier { get; } = new(volume);

    /// <summary>The copies for which an attempt has failed under this record, by their names.</summary>
    internal Dictionary<string, UnconfirmedCopy> ListUnconfirmed(VolumeRole? role) => Volatile.Read(ref failed)
        .Where(copy => ReferenceEquals(copy.Value.Role, role))
        .ToDictionary(copy => copy.Key, copy => copy.Value.Describe(services.BootTime()), StringComparer.Ordinal);

    /// <inheritdoc cref="KeptCopyCheck"/>
    internal async Task<CopyConfirmation?> ConfirmSourceAsync(StoredVolume kept, CancellationToken stop) =>
        volume.Newest is { } role && FormerCopyPlan.FindRedundantSource(role, kept) is { } source
            ? await ConfirmAsync(role, source, stop)
            : null;

    /// <summary>Null: the copy stays. A new record ends the call, so that a dead holder does not delay a failover.</summary>
    internal async Task<CopyConfirmation?> ConfirmAsync(VolumeRole role, RedundantCopy copy, CancellationToken stop)
    {
        CopyRefusal? refusal = new("the call was cancelled");
        await volume.Changed.RunWhileAsync(IsCurrent, async ends => refusal = await AskAsync(role, copy, ends), stop);
        if (!IsCurrent())
            return null;
        if (refusal is null)
            return new(copy.Copy, copy.Holder);

        NoteFailure(role, copy, refusal);
        return null;

        bool IsCurrent() => ReferenceEquals(volume.Newest, role);
    }

    private void NoteFailure(VolumeRole role, RedundantCopy copy, CopyRefusal refusal)
    {
        var now = services.BootTime();
        var first = new FailedCalls(role, Count: 1, now, now, refusal);
        var attempts = ImmutableInterlocked.AddOrUpdate(ref failed, copy.Copy, first, (_, earlier) =>
            ReferenceEquals(earlier.Role, role) ? earlier.Add(refusal, now) : first);
        if (refusal.IsFinal)
        {
            services.Log.CopyRefuted(copy.Copy, copy.Holder, refusal.Reason);
            volume.Wake();
        }
        else if (attempts.Count == 1)
        {
            services.Log.CopyUnconfirmed(copy.Copy, copy.Holder, refusal.Reason);
        }
    }

    /// <summary>Null: the holder has the copy's writes.</summary>
    private async Task<CopyRefusal?> AskAsync(VolumeRole role, RedundantCopy copy, CancellationToken stop)
    {
        // A record that is only from the disk may lack the leader's order to keep the copy.
        if (!services.Reporter.HasSession)
            return new("this node has no connection to the leader");
        return await Verifier.VerifyAsync(role, copy, stop);
    }

    /// <param name="First">A boot time, like <paramref name="Last"/>.</param>
    private sealed record FailedCalls(VolumeRole Role, int Count, TimeSpan First, TimeSpan Last, CopyRefusal Refusal)
    {
        /// <summary>The time that the nodes spend reading is no time without a response.</summary>
        internal FailedCalls Add(CopyRefusal refusal, TimeSpan now) => new(Role, Count + 1, refusal.IsReading ? now : First, now, refusal);

        internal UnconfirmedCopy Describe(TimeSpan now) =>
            new(Last - First, (Last + Retry.Delay(Count, 0) - now).Clamp()) { IsFinal = Refusal.IsFinal };
    }
}
