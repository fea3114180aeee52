using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.Raft.Storage;
using Orchestrator.Manager.Raft.Transport;

namespace Orchestrator.Manager.Raft.Node;

/// <summary>
/// Sends the journal's snapshot to peers, in chunks. Each peer gets its chunks in the order in which the core asks for them.
/// </summary>
internal sealed class SnapshotSenders(IJournal journal, IPeerNetwork network, int chunkBytes, BackgroundWork background)
{
    private readonly Dictionary<PeerId, (SnapshotSource Source, Task Last)> sources = [];

    /// <param name="ask">The core's message, which lacks the chunk itself.</param>
    internal void Send(Message ask)
    {
        var (source, before) = sources.TryGetValue(ask.To, out var known)
            ? known
            : (new SnapshotSource(journal, chunkBytes), Task.CompletedTask);
        sources[ask.To] = (source, background.AfterAsync(before, async () => network.Send(await source.FillAsync(ask, background.Stop))));
    }

    /// <summary>Closes the snapshots of peers whose transfer has ended.</summary>
    internal void CloseUnused(IReadOnlyDictionary<PeerId, Progress> followers)
    {
        if (sources.Count == 0)
            return;
        foreach (var (peer, (source, last)) in sources.ToList())
        {
            if (followers.TryGetValue(peer, out var follower) && follower.Sending is not null)
                continue;
            sources.Remove(peer);
            background.Start(async () =>
            {
                await last;
                await source.CloseAsync();
            });
        }
    }

    /// <summary>Closes all snapshots, when the background work has ended.</summary>
    internal async Task EndAsync()
    {
        foreach (var (source, _) in sources.Values)
            await source.CloseAsync();
    }
}
