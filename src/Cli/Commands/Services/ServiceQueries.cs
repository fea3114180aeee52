using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Tasks;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Cli.Commands.Services;

/// <summary>Queries that service and stack commands share.</summary>
internal static class ServiceQueries
{
    internal static Task<Service> ServiceAsync(this Invocation call, string name, CancellationToken stop) =>
        call.Client.GetAsync<Service>($"/services/{EngineClient.Name(name)}", stop);

    internal static Task<IReadOnlyList<Service>> ServicesAsync(
        this Invocation call, IReadOnlyDictionary<string, IReadOnlyList<string>> filters, CancellationToken stop) =>
        call.Client.GetAsync<IReadOnlyList<Service>>(ListPath(filters), stop);

    /// <summary>Services in the order of their names.</summary>
    internal static async Task<List<Service>> ServiceRowsAsync(
        this Invocation call, IReadOnlyDictionary<string, IReadOnlyList<string>> filters, CancellationToken stop) =>
        [.. (await call.ServicesAsync(filters, stop)).OrderBy(service => service.Spec.Name, StringComparer.Ordinal)];

    /// <summary>Tasks as rows, with the names of their services and nodes, and warnings about the services' ports and volumes.</summary>
    internal static async Task<(IReadOnlyList<TaskRow> Rows, IEnumerable<string> Warnings)> TaskRowsAsync(
        this Invocation call, IReadOnlyDictionary<string, IReadOnlyList<string>> filters, bool noResolve, CancellationToken stop)
    {
        var tasks = await call.Client.GetAsync<IReadOnlyList<ServiceTask>>(
            EngineClient.Query("/tasks", ("filters", EngineClient.Filters(filters))), stop);
        if (noResolve)
            return (TaskRow.Order(tasks, t => t.ServiceId.Value, n => n.Value), []);
        var services = (await call.Client.GetAsync<IReadOnlyList<Service>>("/services", stop)).ToDictionary(s => s.Id);
        var nodes = (await call.Client.GetAsync<IReadOnlyList<Node>>("/nodes", stop)).ToDictionary(n => n.Id);
        var down = nodes.Values.Where(n => n.Status.State == NodeState.Down).Select(n => n.Id).ToHashSet();
        var rows = TaskRow.Order(
            tasks,
            t => services.GetValueOrDefault(t.ServiceId)?.Spec.Name ?? (t.ServiceName.Length > 0 ? t.ServiceName : t.ServiceId.Value),
            n => nodes.GetValueOrDefault(n)?.Description?.Hostname ?? n.Value)
            .Select(row => row with { IsNodeDown = down.Contains(row.Task.NodeId) }).ToList();
        var troubled = nodes.Values.Where(n => n.Status.Conditions.Count > 0).ToList();
        var volumes = await VolumeQueries.UsedByAsync(
            tasks.Select(t => t.ServiceId).Distinct().Where(services.ContainsKey).Select(id => services[id]),
            call.Client.OwnedVolumesAsync, stop);

        // The swarm's settings can only take a delay away, so they are read only if there is one.
        var proxy = StopDelayPlan.Explain(tasks, services.Values, nodes).Any()
            ? (await call.Client.GetAsync<Swarm>("/swarm", stop)).Spec.Proxy
            : null;
        var named = filters.GetValueOrDefault("service") ?? []; // a job has no task before its first run
        var warnings = rows.GroupBy(r => r.Task.ServiceId, r => r.Task).Where(own => services.ContainsKey(own.Key))
            .SelectMany(own => PortWarningPlan.Find(services[own.Key], own, troubled)
                .Concat(QuorumWaitPlan.Explain(services[own.Key], own, nodes)))
            .Concat(StopDelayPlan.Explain(tasks, services.Values, nodes, proxy))
            .Concat(DescribeRuns(tasks.Select(t => t.ServiceId.Value).Union(named, StringComparer.Ordinal), services))
            .Concat(volumes.Where(v => VolumeText.Progress(v) is not null)
                .Select(v => $"{VolumeText.Subject(v.Volume)}: {VolumeText.Progress(v)}"))
            .Concat(VolumeText.Warnings(volumes));

        // On a terminal the table has each error in full.
        var shown = (call.TableScreen() is null ? [] : rows).Select(r => TaskFaults.Describe(r.Task.Status)).OfType<string>().ToHashSet();
        return (rows, warnings.Where(warning => !shown.Any(error => warning.EndsWith(error, StringComparison.Ordinal))));
    }

    internal static string ListPath(IReadOnlyDictionary<string, IReadOnlyList<string>> filters) =>
        EngineClient.Query("/services", ("status", "true"), ("filters", EngineClient.Filters(filters)));

    private static IEnumerable<string> DescribeRuns(IEnumerable<string> ids, Dictionary<ServiceId, Service> services) =>
        ids.Select(id => services.GetValueOrDefault(new ServiceId(id))).OfType<Service>().Where(job => job.ScheduleStatus is not null)
            .Select(job => $"{job.Spec.Name}: {ScheduleText.Describe(job.ScheduleStatus!)}").Order(StringComparer.Ordinal);
}
