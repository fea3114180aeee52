using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Routes;

/// <summary>The proxy's table as the managers have sent it, and the changes that the proxy lacks. Any thread may use it.</summary>
internal sealed class PendingChanges
{
    private readonly Lock guard = new();
    private readonly ProxyChangeSet table = new();
    private ProxyChanges? changes;
    private TaskCompletionSource? taken;

    /// <summary>Null until a manager has sent the table: the proxy then serves the one on its disk.</summary>
    internal ProxyConfig? Config
    {
        get
        {
            lock (guard)
                return table.Config;
        }
    }

    /// <summary>Returns the task that the loop completes when it has dealt with the changes.</summary>
    internal Task Add(ProxyChanges more)
    {
        lock (guard)
        {
            table.Add(more);
            changes = ProxyChangeSet.Merge(changes, more);
            return (taken ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    /// <returns><c>IsWanted</c> is false if the managers have sent a table without routes.</returns>
    internal (ProxyChanges? Changes, bool IsWanted, TaskCompletionSource? Done) Take()
    {
        lock (guard)
        {
            var all = (changes, !table.IsComplete || table.HasRoutes, taken);
            (changes, taken) = (null, null);
            return all;
        }
    }

    /// <summary>The whole table, with changes that were not taken yet; null if no manager has sent it.</summary>
    internal ProxyChanges? Snapshot()
    {
        lock (guard)
            return table.IsComplete ? table.ToChanges() : null;
    }
}
