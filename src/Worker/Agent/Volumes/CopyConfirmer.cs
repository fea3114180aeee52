using System.Collections.Immutable;
using System.Text.Json;
using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>A copy that no node has confirmed so far.</summary>
/// <param name="Duration">The time from the first attempt to the last one.</param>
/// <param name="RetryAfter">The rest of the pause before the next attempt.</param>
internal sealed record UnconfirmedCopy(TimeSpan Duration, TimeSpan RetryAfter);

/// <summary>
/// The only source of a <see cref="CopyConfirmation"/>. It calls the holder itself, because the managers show a dead node as ready until
/// its heartbeats are overdue, and again after an election. Thread-safe.
/// </summary>
internal sealed class CopyConfirmer(VolumeContext volume)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);
    private static readonly Backoff Retry = new() { First = TimeSpan.FromSeconds(1), Max = TimeSpan.FromMinutes(1) };

    private readonly VolumeServices services = volume.Services;
    private ImmutableDictionary<string, FailedCalls> failed = ImmutableDictionary<string, FailedCalls>.Empty;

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
        string? refusal = "the call was cancelled";
        await volume.Changed.RunWhileAsync(IsCurrent, async ends => refusal = await AskAsync(role, copy, ends), stop);
        if (!IsCurrent())
            return null;
        if (refusal is null)
            return new(copy.Copy, copy.Holder);

        NoteFailure(role, copy, refusal);
        return null;

        bool IsCurrent() => ReferenceEquals(volume.Newest, role);
    }

    private void NoteFailure(VolumeRole role, RedundantCopy copy, string reason)
    {
        var now = services.BootTime();
        var first = new FailedCalls(role, Count: 1, now, now);
        var attempts = ImmutableInterlocked.AddOrUpdate(ref failed, copy.Copy, first, (_, earlier) =>
            ReferenceEquals(earlier.Role, role) ? earlier with { Count = earlier.Count + 1, Last = now } : first);
        if (attempts.Count == 1)
            services.Log.CopyUnconfirmed(copy.Copy, copy.Holder, reason);
    }

    /// <summary>Returns the reason why the copy stays; null: the holder has its writes.</summary>
    private async Task<string?> AskAsync(VolumeRole role, RedundantCopy copy, CancellationToken stop)
    {
        // A record that is only from the disk may lack the leader's order to keep the copy.
        if (!services.Reporter.HasSession)
            return "this node has no connection to the leader";
        using var deadline = new Deadline(CallTimeout, services.Time, stop);
        try
        {
            var held = copy.Holder == role.Node
                ? HeldCopies.Read(volume, role.Node, role.Record.Id)
                : await VolumePeers.ListCopiesAsync(services.Connect!, role, copy.Holder, deadline.Token);
            return ConfirmationPlan.IsCovered(role, copy, held) ? null : "its data is missing, or does not descend from this copy";
        }
        catch (OperationCanceledException) when (deadline.HasPassed)
        {
            return $"it does not respond within {CallTimeout.TotalSeconds:0} seconds";
        }
        catch (Exception failure) when (failure is IOException or JsonException)
        {
            return failure.Message;
        }
    }

    /// <param name="First">A boot time, like <paramref name="Last"/>.</param>
    private sealed record FailedCalls(VolumeRole Role, int Count, TimeSpan First, TimeSpan Last)
    {
        internal UnconfirmedCopy Describe(TimeSpan now) => new(Last - First, (Last + Retry.Delay(Count, 0) - now).Clamp());
    }
}
