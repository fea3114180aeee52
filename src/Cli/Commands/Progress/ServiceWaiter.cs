using Orchestrator.Cli.Client;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Progress;

/// <summary>Shows progress until every named service runs as its spec says, or one has failed. Warns of nodes' conditions.</summary>
internal sealed class ServiceWaiter(Invocation call)
{
    /// <summary>A task that starts and dies at once must not count as running.</summary>
    private static readonly TimeSpan StablePeriod = TimeSpan.FromSeconds(1);

    /// <summary>The time that a task may wait for a suitable node before the service counts as failed.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);

    /// <summary>The interval at which conditions that depend on time are evaluated, also while nothing changes.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly HashSet<TaskId> before = [];
    private readonly Dictionary<ServiceId, DateTimeOffset?> updates = [];

    /// <summary>Show no progress.</summary>
    internal bool Quiet { get; init; }

    /// <summary>The user asked for a rollback, so it does not count as a failure.</summary>
    internal bool IsRollback { get; init; }

    /// <summary>Records which tasks and updates have already ended. Call it before the change.</summary>
    internal async Task RecordBaselineAsync(IReadOnlyDictionary<string, IReadOnlyList<string>> filters, CancellationToken stop)
    {
        var tasks = await call.Client.GetAsync<IReadOnlyList<ServiceTask>>(
            EngineClient.Query("/tasks", ("filters", EngineClient.Filters(filters))), stop);
        before.UnionWith(tasks.Where(t => t.Status.State.IsTerminal()).Select(t => t.Id));
        foreach (var service in await call.Client.GetAsync<IReadOnlyList<Service>>("/services", stop))
            updates[service.Id] = service.UpdateStatus?.StartedAt;
    }

    /// <summary>Waits for services and returns the exit code. On Ctrl-C it prints that the change continues.</summary>
    /// <param name="statusCommand">The command that shows the services.</param>
    internal async Task<int> WaitAsync(IReadOnlyList<string> ids, string statusCommand, CancellationToken stop)
    {
        try
        {
            if (await RunAsync(ids, stop) is not { } reason)
                return 0;
            await call.Shell.Out.FlushAsync(CancellationToken.None);
            await call.Shell.Error.WriteLineAsync(ControlCharacters.Escape(reason));
            return 1;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            await call.Shell.Out.FlushAsync(CancellationToken.None);
            await call.Shell.Error.WriteLineAsync($"Stopped waiting; the change continues. Follow it with: {statusCommand}");
            return 130;
        }
    }

    /// <summary>Returns null when all services run, or the reason why the first of them failed.</summary>
    internal async Task<string?> RunAsync(IReadOnlyList<string> serviceIds, CancellationToken stop)
    {
        var lines = new ServiceProgressDisplay(call.Shell);
        var blockedSince = new Dictionary<string, long>(StringComparer.Ordinal);
        long? steadySince = null;
        var time = call.Shell.Time;
        await using var watch = new ClusterWatch(
            call.Client,
            new Dictionary<string, IReadOnlyList<string>> { ["id"] = serviceIds },
            new Dictionary<string, IReadOnlyList<string>> { ["service"] = serviceIds, ["_up-to-date"] = ["true"] })
        {
            WithNodes = true, NodesOnlyForConditions = true,
        };
        var warned = new HashSet<string>(StringComparer.Ordinal);
        while (serviceIds.Count > 0)
        {
            await watch.WaitForChangeAsync(PollInterval, time, stop);
            var seen = Evaluate(watch, serviceIds, blockedSince);
            if (NodeHealth.Warnings(NodeHealth.FromNodes(watch.Nodes)).Where(warned.Add).ToList() is { Count: > 0 } warnings)
            {
                await call.WarnAsync(warnings);
                lines.StartBelow();
            }

            if (!Quiet)
                await lines.ShowAsync(seen);
            if (seen.FirstOrDefault(s => s.Outcome == ConvergenceState.Failed) is { } failed)
                return await ExplainAsync(failed, stop);
            foreach (var service in seen)
            {
                if (!service.Blocked)
                    blockedSince.Remove(service.Name);
                else
                    blockedSince.TryAdd(service.Name, time.GetTimestamp());
            }
            steadySince = seen.All(s => s.Outcome == ConvergenceState.Running) ? steadySince ?? time.GetTimestamp() : null;
            if (steadySince is { } since && time.GetElapsedTime(since) >= StablePeriod)
                return null;
        }
        return null;
    }

    /// <summary>
    /// Adds the error of the task that failed. After a paused or rolled-back update that task has an older spec, so all tasks are searched.
    /// </summary>
    private async Task<string?> ExplainAsync(ServiceProgress failed, CancellationToken stop)
    {
        var tasks = await call.Client.GetAsync<IReadOnlyList<ServiceTask>>(
            EngineClient.Query("/tasks", ("filters", EngineClient.Filters(Flags.Filters(null, ("service", failed.Name))))), stop);
        var cause = Convergence.Cause(tasks, before);
        return cause is null || failed.Reason?.Contains(cause, StringComparison.Ordinal) == true
            ? failed.Reason
            : $"{failed.Reason}: {cause}";
    }

    private IReadOnlyList<ServiceProgress> Evaluate(ClusterWatch watch, IReadOnlyList<string> ids, Dictionary<string, long> blockedSince)
    {
        var (services, tasks) = (watch.Services, watch.Tasks);
        foreach (var missing in ids.Where(id => !services.Any(s => s.Id.Value == id)))
            throw new CommandException($"service {missing} was removed during the wait");
        return [.. services.OrderBy(s => s.Spec.Name, StringComparer.Ordinal).Select(s => Convergence.Evaluate(
            Fresh(s),
            [.. tasks.Where(t => t.ServiceId == s.Id)],
            new(before, blockedSince.TryGetValue(s.Spec.Name, out var since) ? call.Shell.Time.GetElapsedTime(since) : TimeSpan.Zero, Grace)
            {
                IsRollback = IsRollback,
            }))];
    }

    /// <summary>Removes the status of an update that had ended before the wait began.</summary>
    private Service Fresh(Service service) => service.UpdateStatus is { IsCompleted: true } update
        && updates.TryGetValue(service.Id, out var before) && before == update.StartedAt ? service with { UpdateStatus = null } : service;
}
