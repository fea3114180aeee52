using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.Raft.Storage;
using Orchestrator.Manager.Raft.Transport;

namespace Orchestrator.Manager.Raft.Node;

/// <summary>
/// Writes to the journal what the core has to persist, in the core's order: votes, entries, and the chunks of a leader's snapshot.
/// </summary>
internal sealed class RaftPersister(IJournal journal, IPeerNetwork network, BackgroundWork background)
{
    private readonly SnapshotStaging intake = new(journal, network);
    private Task staging = Task.CompletedTask;
    private Task handing = Task.CompletedTask;

    /// <summary>Stores a chunk of a leader's snapshot.</summary>
    internal void Stage(StagedChunk chunk)
    {
        var before = staging;
        staging = StageAsync();
        background.Start(() => staging);

        async Task StageAsync()
        {
            await before; // an incomplete snapshot must not be installed: after a failure, every later step fails, too
            await intake.TakeAsync(chunk);
        }
    }

    /// <summary>
    /// Stores votes and entries, after the staged snapshot if there is one to install. The loop gets a message when they are durable.
    /// </summary>
    /// <returns>Completes when they are durable.</returns>
    internal Task Persist(Ready ready)
    {
        var write = Write(ready);
        background.Start(async () =>
        {
            await write;
            await background.PostAsync(new NodeMessage.Persisted(ready.Ticket));
        });
        return write;
    }

    /// <summary>Drops an incomplete snapshot, when the background work has ended.</summary>
    internal async Task EndAsync()
    {
        // Its failure was reported already.
        await staging.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await intake.DropAsync();
    }

    private Task Write(Ready ready)
    {
        if (ready.Install is null && handing.IsCompletedSuccessfully)
            return journal.WriteAsync(new(ready.HardState, ready.Entries));
        // The journal writes in the order of the calls: whatever follows the installation of a snapshot must be handed over after it.
        var handed = HandAsync(handing, ready);
        handing = handed;
        return DurableAsync(handed);
    }

    private async Task<Task> HandAsync(Task before, Ready ready)
    {
        await before;
        if (ready.Install is null)
            return journal.WriteAsync(new(ready.HardState, ready.Entries));
        await staging;
        var installed = intake.InstallAsync(ready.HardState!.Value);
        return ready.Entries.Count == 0 ? installed : Task.WhenAll(installed, journal.WriteAsync(new(null, ready.Entries)));
    }

    private static async Task DurableAsync(Task<Task> handed) => await await handed;
}
