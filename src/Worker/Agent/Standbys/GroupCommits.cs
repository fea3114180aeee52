using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Standbys;

/// <summary>
/// The receiving side of <see cref="GroupCopy"/>: commits the updates of a group's received copies when all are prepared. The node decides
/// alone, so the loss of the primary leaves no received copy in doubt. Thread-safe.
/// </summary>
internal sealed class GroupCommits(ICopyEngine engine)
{
    private readonly Lock guard = new();
    private readonly Dictionary<string, PendingCommit> pending = new(StringComparer.Ordinal);

    /// <summary>Receives one volume's part.</summary>
    /// <param name="receive">Accepts the call and receives the copy. It gets the step that commits; null without a group.</param>
    internal async Task ReceiveAsync(
        NodeId caller, VolumePeerRequest request, ReceivedCopy received, Func<Func<Task>?, Task> receive, CancellationToken stop)
    {
        if (request.Commit is not { } asked)
        {
            await receive(null);
            return;
        }

        var key = $"{caller} {asked.Id}";
        PendingCommit commit;
        lock (guard)
        {
            commit = pending[key] = pending.GetValueOrDefault(key) ?? new(asked.Volumes, engine);
            commit.Copies = [.. commit.Copies, received];
        }

        try
        {
            await receive(() => commit.ArriveAsync(stop));
        }
        catch (Exception e)
        {
            commit.Fail($"volume {request.Volume} of the same commit has failed: {e.Message}");
            throw;
        }
        finally
        {
            Forget(key);
        }
    }

    private void Forget(string key)
    {
        lock (guard)
            pending.Remove(key);
    }

    private sealed class PendingCommit(int count, ICopyEngine engine)
    {
        private readonly GroupBarrier prepared = new(count);
        private readonly AsyncSignal failed = new();
        private volatile string? failure;

        internal IReadOnlyList<ReceivedCopy> Copies { get; set; } = [];

        internal void Fail(string reason)
        {
            failure ??= reason;
            failed.NotifyAll();
        }

        internal async Task ArriveAsync(CancellationToken stop)
        {
            var isCommitted = false;
            await failed.RunWhileAsync(() => failure is null, async ends =>
            {
                await prepared.ArriveAsync(() => engine.CommitAsync(Copies), ends);
                isCommitted = true;
            }, stop);
            if (!isCommitted)
                throw new ReplicationException(failure!);
        }
    }
}
