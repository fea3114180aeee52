using System.Collections.Immutable;
using Orchestrator.Manager.Raft;
using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.Raft.Storage;
using Orchestrator.Manager.State;

namespace Orchestrator.Manager;

/// <summary>
/// Rotates and locks a journal's keys, following changes of the cluster's members and unlock key. For a journal without keys the loops only
/// wait.
/// </summary>
/// <param name="opened">The unlock key that opened the journal; null if it was not locked.</param>
internal sealed class JournalKeyRotation(IJournal journal, IProposer raft, Cluster cluster, byte[]? opened, TimeProvider time)
{
    /// <summary>
    /// The members and the unlock key that the present keys were made for. They are set after a change, so that one that failed is tried
    /// again.
    /// </summary>
    private ImmutableArray<PeerId>? voters;
    private byte[]? kept = opened;

    /// <summary>
    /// A manager that has left must not be able to read what is written later, so each change of members brings a new key.
    /// </summary>
    internal async Task RotateAsync(CancellationToken stop)
    {
        if (journal is not ISealedJournal keys)
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, time, stop);
            return;
        }

        await foreach (var view in raft.WatchMembersAsync(stop))
        {
            if (voters is { } former && !former.SequenceEqual(view.Voters))
                await keys.RotateKeyAsync();
            voters = view.Voters;
        }
    }

    /// <summary>Keeps the stored keys encrypted with the cluster's unlock key, while there is one.</summary>
    internal async Task ProtectAsync(CancellationToken stop)
    {
        if (journal is not ISealedJournal keys)
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, time, stop);
            return;
        }

        while (true)
        {
            var state = cluster.Current;
            if (state.Security is { } security && !security.UnlockKey.AsSpan().SequenceEqual(kept))
            {
                await keys.ProtectKeysAsync(security.UnlockKey is { } key ? key : null);
                kept = security.UnlockKey;
            }

            await cluster.NewerThanAsync(state, StateParts.Members, stop);
        }
    }
}
