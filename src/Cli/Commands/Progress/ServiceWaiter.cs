using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Progress;

/// <summary>Shows progress until every named service runs as its spec says, or one has failed, and then the verdict.</summary>
internal sealed class ServiceWaiter(Invocation call)
{
    private const string PeriodVariable = "ORCH_MONITOR";

    /// <summary>The interval at which the monitor period is checked, also while nothing changes.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly WaitBaseline baseline = new();

    // Parsed at once, so that a wrong value is refused before the change.
    private readonly TimeSpan? usersPeriod = call.Shell.Environment.GetValueOrDefault(PeriodVariable) is { Length: > 0 } text
        ? GoDuration.Parse(text) ?? throw new CommandException($"{PeriodVariable}: '{text}' is not a duration such as 30s")
        : null;

    /// <summary>Show no progress.</summary>
    internal bool Quiet { get; init; }

    /// <summary>The user asked for a rollback, so it does not count as a failure.</summary>
    internal bool IsRollback { get; init; }

    /// <summary>Only the number of replicas changes, so the wait ends when they run.</summary>
    internal bool IsScaling { get; init; }

    /// <summary>The stack that is deployed, if any.</summary>
    internal string? Stack { get; init; }

    /// <summary>Replaces the monitor period of every service.</summary>
    internal TimeSpan? Period { get; init; }

    /// <summary>Records the tasks and services as they are. Call it before the change.</summary>
    internal async Task RecordBaselineAsync(IReadOnlyDictionary<string, IReadOnlyList<string>> filters, CancellationToken stop)
    {
        var tasks = await call.Client.GetAsync<IReadOnlyList<ServiceTask>>(
            EngineClient.Query("/tasks", ("filters", EngineClient.Filters(filters))), stop);
        var services = await call.Client.GetAsync<IReadOnlyList<Service>>("/services", stop);
        baseline.Add(services, tasks);
        var global = services.Where(s => s.Spec.Mode.Global is not null).Select(s => s.Id).ToHashSet();
        if (tasks.Where(t => t.Status.State == TaskState.Running && global.Contains(t.ServiceId)).ToList() is [_, ..] running)
            baseline.AddPaused(await call.Client.GetAsync<IReadOnlyList<Node>>("/nodes", stop), running);
    }

    /// <summary>Waits for services and returns the exit code. On Ctrl-C it prints that the change continues.</summary>
    /// <param name="statusCommand">The command that shows the services.</param>
    internal async Task<int> WaitAsync(IReadOnlyList<string> ids, string statusCommand, CancellationToken stop)
    {
        try
        {
            return ids.Count == 0 || await RunAsync(ids, stop) ? 0 : 1;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            await call.Shell.Out.FlushAsync(CancellationToken.None);
            await call.Shell.Error.WriteLineAsync($"Stopped waiting; the change continues. Follow it with: {statusCommand}");
            return 130;
        }
    }

    /// <summary>The verdict names the conflicts of the services' own ports, so a terminal does not get them twice.</summary>
    private NodeHealth ForDisplay(NodeHealth node) => call.Shell.ErrorIsTerminal && !IsScaling
        ? node with { Conditions = [.. node.Conditions.Where(c => c.Type != ConditionTypes.PortConflict)] }
        : node;

    /// <summary>Returns whether all services work.</summary>
    private async Task<bool> RunAsync(IReadOnlyList<string> ids, CancellationToken stop)
    {
        var lines = new ServiceProgressDisplay(call.Shell);
        var scope = new ChangeScope(baseline.Index, call.Now)
        {
            IsRollback = IsRollback, IsScaling = IsScaling, Monitor = Period ?? usersPeriod,
        };
        var monitor = new ServiceMonitor(baseline, scope);
        var verdict = new VerdictWriter(call, baseline) { IsRollback = IsRollback, Stack = Stack, Quiet = Quiet };
        var time = call.Shell.Time;
        var began = time.GetTimestamp();
        await using var watch = new ClusterWatch(
            call.Client,
            new Dictionary<string, IReadOnlyList<string>> { ["id"] = ids },
            new Dictionary<string, IReadOnlyList<string>> { ["service"] = ids, ["_up-to-date"] = ["true"] })
        {
            WithNodes = true, NodesOnlyForConditions = true, Change = scope,
        };
        var poll = new VolumePoll(call.Client, time);
        IReadOnlyList<VolumeOverview> volumes = [];
        var warned = new HashSet<string>(StringComparer.Ordinal);
        while (true)
        {
            await watch.WaitForChangeAsync(PollInterval, time, stop);
            foreach (var missing in ids.Except(watch.Services.Select(s => s.Id.Value), StringComparer.Ordinal))
                throw new CommandException($"service {missing} was removed during the wait");
            var seen = await EvaluateAsync();
            if (IsOver(seen))
            {
                poll.Expire(); // the verdict must not rest on volumes that are older than the tasks
                seen = await EvaluateAsync();
            }

            if (NodeHealth.Warnings(NodeHealth.FromNodes(watch.Nodes).Select(ForDisplay)).Where(warned.Add).ToList()
                is { Count: > 0 } warnings)
            {
                await call.WarnAsync(warnings);
                lines.StartBelow();
            }

            if (!Quiet)
                await lines.ShowAsync(seen);
            if (!IsOver(seen))
                continue;
            await call.WarnAsync(VolumeText.Warnings(volumes));
            if (monitor.IsDone)
                return IsScaling || await verdict.WriteEndpointsAsync(watch, stop);
            await verdict.WriteFailureAsync(watch, seen, stop);
            return false;
        }

        bool IsOver(IReadOnlyList<ProgressLine> seen) => monitor.IsDone || seen.Any(s => s.State == VerdictState.Failed);

        async Task<IReadOnlyList<ProgressLine>> EvaluateAsync()
        {
            volumes = await VolumeQueries.UsedByAsync(watch.Services, poll.ReadAsync, stop);
            return monitor.Evaluate(watch.Services, watch.Tasks, volumes, time.GetElapsedTime(began));
        }
    }
}
