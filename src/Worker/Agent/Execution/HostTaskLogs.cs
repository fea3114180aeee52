using System.Runtime.CompilerServices;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Logs.Archive;
using Orchestrator.Worker.Engine.Events;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>Logs of the tasks that ran on this host.</summary>
internal sealed class HostTaskLogs(ContainerHost containers, TaskLogArchive archive, EngineEvents events) : ITaskLogs
{
    public async IAsyncEnumerable<LogRecord> ReadAsync(ServiceTask task, LogQuery query, [EnumeratorCancellation] CancellationToken stop)
    {
        var name = TaskContainerPlan.NameOf(task);
        if (query.Follow && !HasStarted(name) && archive.Find(task.Id) is null)
            await UntilStartedAsync(name, stop);

        // A log enters the archive before its container goes.
        var found = containers.TryFind(name);
        if (archive.Find(task.Id) is { } archived)
        {
            await foreach (var record in TaskLogMerge.ReadAsync(archived, query, stop))
                yield return record;
            yield break;
        }

        if (found is null)
            yield break;
        await using var records = containers.ReadLogsAsync(found.Id, query, stop).GetAsyncEnumerator(stop);
        while (await NextAsync(records, found.Id))
            yield return records.Current;
    }

    /// <summary>Returns false at the end of the log, also if the container is removed while the log is read.</summary>
    private async Task<bool> NextAsync(IAsyncEnumerator<LogRecord> records, string container)
    {
        try
        {
            return await records.MoveNextAsync();
        }
        catch (Exception failure) when (failure is not OperationCanceledException && containers.TryFind(container) is null)
        {
            return false;
        }
    }

    /// <summary>Waits for the container's start: a client may follow the log of a task that has not started yet.</summary>
    private async Task UntilStartedAsync(string name, CancellationToken stop)
    {
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var watch = events.Watch(null, enough.Token); // before the second check, so that no start is missed
        if (!HasStarted(name))
        {
            await foreach (var happened in watch)
            {
                if (happened.Type == "container" && HasStarted(name))
                    break;
            }
        }

        await enough.CancelAsync();
    }

    private bool HasStarted(string name) => containers.TryFind(name) is { State: var state }
        && (state.Status != ContainerStatus.Created || state.Error.Length > 0);
}
