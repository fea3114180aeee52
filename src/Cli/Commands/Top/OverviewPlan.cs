using System.Globalization;
using Orchestrator.Cli.Commands.Problems;
using Orchestrator.Cli.Commands.Services;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Cli.Commands.Top;

/// <summary>The overview of <c>orch top</c>: the cluster's tables, unfiltered, and the snapshot that they were built from.</summary>
internal sealed record Overview(ClusterSnapshot Snapshot, string Summary, TopTable Failing, TopTable Nodes, TopTable Services)
{
    internal TopTable Routes { get; } = RouteTablePlan.Build(Snapshot.Routes);
}

/// <summary>Builds the tables of the first page from a snapshot of the cluster.</summary>
internal static class OverviewPlan
{
    private const decimal Billion = 1_000_000_000;

    /// <param name="loads">The resource usage of tasks, by node, as far as it is known.</param>
    /// <param name="screen">Null: a script reads the tables, so errors and counts keep Docker's words.</param>
    internal static Overview Build(
        ClusterSnapshot snapshot, IReadOnlyDictionary<NodeId, NodeLoad> loads, DateTimeOffset now, Screen? screen = null)
    {
        var failures = snapshot.Problems.Where(problem => problem.NeedsPerson).ToList();
        var failing = failures.Select(problem => problem.SubjectId).ToHashSet(StringComparer.Ordinal);
        var live = snapshot.Tasks.Where(t => t.Status.State == TaskState.Running).ToLookup(t => t.NodeId);
        return new(
            snapshot,
            Summary(snapshot, failures.Where(IsOfWorkload).DistinctBy(problem => problem.SubjectId).Count(), screen),
            new(
                ["FAILING", "SINCE", "REASON"], [.. failures.Select(problem => RowForProblem(problem, snapshot, now, screen))],
                "Nothing fails."),
            new(
                ["NODES", "STATE", "ROLE", "TASKS", "CPU", "MEMORY", "CPU RESERVED", "MEMORY RESERVED"],
                [.. snapshot.Nodes.Select(
                    n => RowForNode(
                        n, [.. live[n.Id]], loads.TryGetValue(n.Id, out var load) ? load : live.Contains(n.Id) ? null : new NodeLoad(),
                        failing.Contains(n.Id.Value)))],
                "No node matches."),
            new(
                ["SERVICES", "REPLICAS", "UPDATE", "PORTS", "IMAGE"],
                [.. snapshot.Services.Select(s => RowForService(s, snapshot, failing.Contains(s.Id.Value), screen))],
                snapshot.Services.Count > 0
                    ? "No service matches."
                    : "There are no services yet: run 'orch stack deploy' or 'orch service create'."));
    }

    private static string Summary(ClusterSnapshot snapshot, int failing, Screen? screen)
    {
        var up = snapshot.Nodes.Count(n => n.Status.State == NodeState.Ready);
        var services = screen is null ? $"{snapshot.Services.Count} services" : Humanized.Count(snapshot.Services.Count, "service");
        return $"{up}/{snapshot.Nodes.Count} nodes ready   {CountTasks(snapshot.Services)} tasks running   {services}, {failing} failing";
    }

    /// <summary>The tasks that run and those that should, as in <c>3/4</c>.</summary>
    internal static string CountTasks(IReadOnlyList<Service> services) =>
        $"{services.Aggregate(0UL, (sum, s) => sum + (s.ServiceStatus?.RunningTasks ?? 0))}"
        + $"/{services.Aggregate(0UL, (sum, s) => sum + DesiredCount(s.ServiceStatus ?? new()))}";

    /// <summary>Tasks that should run now: those that have completed need not.</summary>
    private static ulong DesiredCount(ServiceStatus status) =>
        Math.Max(status.RunningTasks, status.DesiredTasks - Math.Min(status.DesiredTasks, status.CompletedTasks));

    private static bool IsOfWorkload(ClusterProblem problem) => problem.Kind is not (ProblemSubject.Node or ProblemSubject.Cluster);

    /// <summary>A route's row leads to its service, and a volume's to the first service that mounts it.</summary>
    private static TopRow RowForProblem(ClusterProblem problem, ClusterSnapshot snapshot, DateTimeOffset now, Screen? screen)
    {
        var service = !IsOfWorkload(problem) ? null : snapshot.Services.FirstOrDefault(s => s.Id.Value == problem.SubjectId
            || (problem.Kind == ProblemSubject.Volume
                && s.Spec.TaskTemplate.ContainerSpec?.Mounts.Any(m => m.Source == problem.Subject) == true));
        return new(
            $"problem {problem.Key}",
            service is null
                ? new(SubjectKind.Node, problem.SubjectId, problem.Subject)
                : new(SubjectKind.Service, service.Id.Value, service.Spec.Name),
            [DisplayText.Clean(ProblemText.Name(problem)), Age(problem.Since, now), ProblemText.Cell(problem, now, screen)])
        {
            Severity = Severity.Bad,
        };
    }

    private static TopRow RowForNode(Node node, ServiceTask[] tasks, NodeLoad? load, bool isFailing)
    {
        var (total, name) = (node.Description?.Resources ?? new(), NodeFaults.NameOf(node));
        var reserved = tasks.Select(t => t.Spec.Resources?.Reservations).OfType<ResourceAmounts>().ToList();
        var isReady = node.Status.State == NodeState.Ready;
        var state = node.Status.State.ToString().ToLowerInvariant();
        return new(
            $"node {node.Id.Value}",
            new(SubjectKind.Node, node.Id.Value, name),
            [
                DisplayText.Clean(name),
                node.Spec.Availability == NodeAvailability.Active
                    ? state
                    : $"{state}, {(node.Spec.Availability == NodeAvailability.Drain ? "drained" : "paused")}",
                node.ManagerStatus is { Leader: true } ? "leader" : node.Spec.Role == NodeRole.Manager ? "manager" : "worker",
                tasks.Length.ToString(CultureInfo.InvariantCulture),
                Share((decimal?)load?.Cpus * Billion, total.NanoCpus),
                Share(load?.Memory, total.MemoryBytes),
                $"{Cpus(reserved.Sum(r => r.NanoCpus))} of {Cpus(total.NanoCpus)}",
                $"{Humanized.BinarySize(reserved.Sum(r => r.MemoryBytes))} of {Humanized.BinarySize(total.MemoryBytes)}",
            ])
        {
            Severity = !isReady || isFailing ? Severity.Bad
                : node.Spec.Availability != NodeAvailability.Active ? Severity.Busy : Severity.Good,
            Search = string.Join('\n', tasks.Select(t => t.ServiceName).Distinct(StringComparer.Ordinal)),
            Tasks = tasks.Length,
            Changed = node.UpdatedAt,
        };
    }

    private static TopRow RowForService(Service service, ClusterSnapshot snapshot, bool isFailing, Screen? screen)
    {
        var tasks = snapshot.TasksOf[service.Id].Where(t => t.Status.State == TaskState.Running).ToList();
        var isFull = service.ServiceStatus is not { } status || status.RunningTasks + status.CompletedTasks >= status.DesiredTasks;
        return new(
            $"service {service.Id.Value}",
            new(SubjectKind.Service, service.Id.Value, service.Spec.Name),
            [
                DisplayText.Clean(service.Spec.Name),
                screen is null ? ServiceRow.Replicas(service) : ServiceRow.ReplicasInWords(service),
                Update(service, tasks),
                DisplayText.Clean(CellFormat.IngressPorts(service.Endpoint.Ports)),
                DisplayText.Clean(CellFormat.Image(service.Spec.TaskTemplate.ContainerSpec?.Image ?? "", noTrunc: false)),
            ])
        {
            Severity = isFailing ? Severity.Bad : isFull && service.UpdateStatus?.State != UpdateState.Updating
                ? Severity.Good
                : Severity.Busy,
            Search = string.Join('\n', tasks.Select(t => snapshot.NodeName(t.NodeId)).Distinct(StringComparer.Ordinal)),
            Tasks = tasks.Count,
            Changed = service.UpdatedAt,
        };
    }

    private static string Update(Service service, List<ServiceTask> running) => service.UpdateStatus?.State switch
    {
        UpdateState.Updating => $"{running.Count(t => t.SpecVersion == service.SpecVersion)}/{service.ServiceStatus?.DesiredTasks} updated",
        UpdateState.Paused or UpdateState.RollbackPaused => "paused",
        UpdateState.RollbackStarted => "rolling back",
        UpdateState.RollbackCompleted => "rolled back",
        _ => "",
    };

    private static string Share(decimal? used, long total) =>
        used is null || total == 0 ? "" : $"{Math.Round(100 * used.Value / total).ToString(CultureInfo.InvariantCulture)}%";

    private static string Cpus(long nano) => Math.Round(nano / Billion, 1).ToString("0.#", CultureInfo.InvariantCulture);

    /// <summary>In few columns: <c>40s</c>, <c>3m</c>, <c>2h</c>, <c>5d</c>.</summary>
    internal static string Age(DateTimeOffset? then, DateTimeOffset now) => (now - then) switch
    {
        null => "",
        { TotalSeconds: < 1 } => "now",
        { TotalMinutes: < 1 } age => $"{(int)age.TotalSeconds}s",
        { TotalHours: < 1 } age => $"{(int)age.TotalMinutes}m",
        { TotalDays: < 1 } age => $"{(int)age.TotalHours}h",
        { } age => $"{(int)age.TotalDays}d",
    };
}
