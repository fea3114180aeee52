using System.Collections.Immutable;
using System.Globalization;
using Orchestrator.Cli.Commands.Services;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Top;

/// <summary>The overview of <c>orch top</c>: the cluster's tables, unfiltered, and the snapshot that they were built from.</summary>
internal sealed record Glance(ClusterSight Sight, string Summary, TopTable Failing, TopTable Nodes, TopTable Services);

/// <summary>Builds the tables of the first page from a snapshot of the cluster.</summary>
internal static class GlancePlan
{
    private const decimal Billion = 1_000_000_000;

    /// <param name="loads">The resource usage of tasks, by node, as far as it is known.</param>
    internal static Glance Of(ClusterSight sight, IReadOnlyDictionary<NodeId, NodeLoad> loads, DateTimeOffset now)
    {
        var troubles = TroublePlan.Of(sight, now);
        var failing = troubles.Select(t => t.OwnerId).ToHashSet(StringComparer.Ordinal);
        var live = sight.Tasks.Where(t => t.Status.State == TaskState.Running).ToLookup(t => t.NodeId);
        return new(
            sight,
            Summary(sight, troubles),
            new(["FAILING", "SINCE", "REASON"], [.. troubles.Select((t, i) => OfTrouble(t, i, now))], "Nothing fails."),
            new(
                ["NODES", "STATE", "ROLE", "TASKS", "CPU", "MEMORY", "CPU RESERVED", "MEMORY RESERVED"],
                [.. sight.Nodes.Select(
                    n => OfNode(
                        n, [.. live[n.Id]], loads.TryGetValue(n.Id, out var load) ? load : live.Contains(n.Id) ? null : new NodeLoad()))],
                "No node matches."),
            new(
                ["SERVICES", "REPLICAS", "UPDATE", "PORTS", "IMAGE"],
                [.. sight.Services.Select(s => OfService(s, sight, failing.Contains(s.Id.Value)))],
                sight.Services.Count > 0
                    ? "No service matches."
                    : "There are no services yet: run 'orch stack deploy' or 'orch service create'."));
    }

    private static string Summary(ClusterSight sight, ImmutableArray<Trouble> troubles)
    {
        var up = sight.Nodes.Count(n => n.Status.State == NodeState.Ready);
        var failing = troubles.Where(t => !t.IsNode).DistinctBy(t => t.OwnerId).Count();
        var running = sight.Services.Aggregate(0UL, (sum, s) => sum + (s.ServiceStatus?.RunningTasks ?? 0));
        var wanted = sight.Services.Aggregate(0UL, (sum, s) => sum + Wanted(s.ServiceStatus ?? new()));
        return $"{up}/{sight.Nodes.Count} nodes ready   {running}/{wanted} tasks running   {sight.Services.Count} services, {failing} failing";
    }

    /// <summary>Tasks that should run now: those that have completed need not.</summary>
    private static ulong Wanted(ServiceStatus status) =>
        Math.Max(status.RunningTasks, status.DesiredTasks - Math.Min(status.DesiredTasks, status.CompletedTasks));

    private static TopRow OfTrouble(Trouble trouble, int index, DateTimeOffset now) => new(
        $"trouble {trouble.Name} {index}",
        new(trouble.IsNode ? SubjectKind.Node : SubjectKind.Service, trouble.OwnerId, trouble.Owner),
        [
            ShownText.Clean(trouble.Tasks.Count > 1 ? $"{trouble.Name} ({trouble.Tasks.Count} tasks)" : trouble.Name),
            Age(trouble.Since, now),
            ShownText.Clean(trouble.Sentence(now)),
        ])
    {
        Mood = Mood.Bad,
    };

    private static TopRow OfNode(Node node, ServiceTask[] tasks, NodeLoad? load)
    {
        var (total, name) = (node.Description?.Resources ?? new(), ClusterSight.NameOf(node));
        var reserved = tasks.Select(t => t.Spec.Resources?.Reservations).OfType<ResourceAmounts>().ToList();
        var isReady = node.Status.State == NodeState.Ready;
        var state = node.Status.State.ToString().ToLowerInvariant();
        return new(
            $"node {node.Id.Value}",
            new(SubjectKind.Node, node.Id.Value, name),
            [
                ShownText.Clean(name),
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
            Mood = !isReady || node.Status.Conditions.Count > 0 ? Mood.Bad
                : node.Spec.Availability != NodeAvailability.Active ? Mood.Busy : Mood.Good,
            Search = string.Join('\n', tasks.Select(t => t.ServiceName).Distinct(StringComparer.Ordinal)),
            Tasks = tasks.Length,
            Changed = node.UpdatedAt,
        };
    }

    private static TopRow OfService(Service service, ClusterSight sight, bool isFailing)
    {
        var tasks = sight.TasksOf[service.Id].Where(t => t.Status.State == TaskState.Running).ToList();
        var isFull = service.ServiceStatus is not { } status || status.RunningTasks + status.CompletedTasks >= status.DesiredTasks;
        return new(
            $"service {service.Id.Value}",
            new(SubjectKind.Service, service.Id.Value, service.Spec.Name),
            [
                ShownText.Clean(service.Spec.Name),
                ServiceRow.Replicas(service),
                Update(service, tasks),
                ShownText.Clean(Texts.IngressPorts(service.Endpoint.Ports)),
                ShownText.Clean(Texts.Image(service.Spec.TaskTemplate.ContainerSpec?.Image ?? "", noTrunc: false)),
            ])
        {
            Mood = isFailing ? Mood.Bad : isFull && service.UpdateStatus?.State != UpdateState.Updating ? Mood.Good : Mood.Busy,
            Search = string.Join('\n', tasks.Select(t => sight.NodeName(t.NodeId)).Distinct(StringComparer.Ordinal)),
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
