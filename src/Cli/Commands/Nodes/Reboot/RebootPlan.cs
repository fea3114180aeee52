using Orchestrator.Cli.Commands.Nodes.Restarts;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Nodes.Reboot;

/// <summary>The reboot of one node.</summary>
/// <param name="Outages">The services that are down during the reboot, because their data cannot leave the node.</param>
/// <param name="EndsClient">The command itself runs on that node.</param>
internal sealed record RebootStep(SurveyedNode Target, IReadOnlyList<string> Outages, bool EndsClient);

/// <summary>Decides whether nodes can be rebooted, and in which order.</summary>
/// <param name="Problems">All reasons against the reboots; empty if they can begin.</param>
internal sealed record RebootPlan(IReadOnlyList<string> Problems, IReadOnlyList<RebootStep> Steps)
{
    /// <param name="client">The identity of the host on which the command runs; null if that cannot be a node.</param>
    internal static RebootPlan Create(RestartState cluster, Workload work, IReadOnlyList<SurveyedNode> chosen, string? client)
    {
        var (problems, steps) = (new List<string>(), new List<RebootStep>());
        foreach (var target in chosen.Order(RestartRules.Order))
        {
            var waiting = WorkloadPlan.ListWaiting(cluster, work, target.Node.Id);
            var reasons = RestartRules.CheckPresence(target).Concat(RestartRules.CheckInstallation(target)).Concat(CheckHost(target));
            reasons = reasons.Concat(CheckMembers(cluster, waiting)).Concat(CheckRestarts(work, target.Node.Id));
            problems.AddRange(reasons.Select(reason => $"{target.Name}: {reason}"));
            var outages = waiting.Where(replicas => replicas.Left == 0).Select(replicas => replicas.Service.Spec.Name);
            steps.Add(new(target, [.. outages.Order(StringComparer.Ordinal)], client is not null && target.Facts?.Identity == client));
        }

        problems.AddRange(RestartRules.CheckChanges(cluster));
        problems.AddRange(
            from node in cluster.Nodes
            where node.Status is { ShutdownAt: not null, State: not NodeState.Down } && chosen.All(target => target.Node.Id != node.Id)
            select $"{SurveyedNode.NameOf(node)} is shutting down: wait for it to finish");
        problems.AddRange(CheckDrains(cluster, work));
        if (chosen.Any(target => target.Node.ManagerStatus is not null) && RestartRules.CheckQuorum(cluster, chosen) is { } quorum)
            problems.Add(quorum);

        // A locked manager may be the reason. Each node is planned again before its reboot, and so after the unlock.
        if (!chosen.Any(target => target.IsLocked))
            problems.AddRange(WorkloadPlan.ListShortfalls(cluster, work).Select(lack => $"{lack.Text}: repair it, {Ignore(lack.Subject)}"));
        return new(problems, [.. steps.OrderBy(step => step.EndsClient)]);
    }

    private static IEnumerable<string> CheckHost(SurveyedNode target)
    {
        if (target.Facts is not { } host)
            yield return RestartRules.ExplainNoLogin(target);
        else if (!host.Active)
            yield return "its daemon does not run as systemd's orch.service, so a reboot would hand nothing over: reboot it yourself";
        else if (host.IsDisabled)
            yield return "its daemon would not start after a reboot: run 'systemctl enable orch' there";
        if (target.Node.Description is { Boot: null })
            yield return "it does not report its boots, so a reboot cannot be verified: upgrade it first";
    }

    /// <summary>Only by Compose's rules does a task with the restart condition <c>none</c> come back after a reboot.</summary>
    private static IEnumerable<string> CheckRestarts(Workload work, NodeId node)
    {
        var single = work.Tasks.Where(task => task.NodeId == node && task.Status.State == TaskState.Running)
            .Where(task => task.Spec.RestartPolicy?.Condition == RestartCondition.None).Select(task => task.ServiceId).ToHashSet();
        return from service in work.Services
               where single.Contains(service.Id) && !service.Spec.Mode.IsJob && !Dialect.Of(service.Spec.Labels).HasComposeLifecycle
               let name = service.Spec.Name
               select $"the service {name} is never restarted, so it would stay down: give it a restart policy, {Ignore(name)} "
                   + $"and afterwards run 'orch service update --force {name}'";
    }

    /// <summary>A drain stops its replicas by and by, so they would be missing during the reboot of another node.</summary>
    private static IEnumerable<string> CheckDrains(RestartState cluster, Workload work) =>
        from node in cluster.Nodes
        where node is { Spec.Availability: NodeAvailability.Drain, Status.State: NodeState.Ready }
        let left = work.Tasks.Where(task => task.NodeId == node.Id).Select(task => task.ServiceId).ToHashSet()
        from service in work.Services
        where left.Contains(service.Id) && !service.Spec.Mode.IsJob
        let name = service.Spec.Name
        select $"{SurveyedNode.NameOf(node)} is being drained, and still runs {name}: wait until it has left, {Ignore(name)}";

    /// <summary>The members of a cluster's only node have no other choice. A service that lacks members is refused for that.</summary>
    private static IEnumerable<string> CheckMembers(RestartState cluster, List<WaitingReplicas> waiting) =>
        from replicas in waiting
        where replicas.BreaksMajority && cluster.Nodes.Count > 1 && !WorkloadPlan.LacksReplicas(replicas.Service)
        let name = replicas.Service.Spec.Name
        select $"the service {name} would lose the majority of its members, with {replicas.Left} left: "
            + $"move a member away with 'orch volume move', {Ignore(name)}";

    private static string Ignore(string name) => $"or add --ignore {ShellQuoting.Quote(name)}";
}
