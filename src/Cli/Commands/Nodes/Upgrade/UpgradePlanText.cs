using Orchestrator.Cli.Commands.Nodes.Restarts;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Cli.Commands.Nodes.Upgrade;

/// <summary>The plan of an upgrade, with all that the upgrade cannot guarantee.</summary>
internal static class UpgradePlanText
{
    /// <param name="version">The version of the release; null if it is not known.</param>
    internal static string Render(UpgradePlan plan, RestartState cluster, string? version, Screen? screen)
    {
        var rows = plan.Steps.Select(step => Row(step.Target, step.File.Name))
            .Concat(plan.Current.Select(target => Row(target, target.Facts is null ? "- (runs this version)" : "- (runs this release)")));
        return RestartText.Render([["NODE", "ROLE", "VERSION", "LOGIN", "INSTALL"], .. rows], ListRemarks(plan, cluster, version), screen);
    }

    private static IReadOnlyList<string> Row(SurveyedNode target, string file) =>
        [target.Name, target.Role, target.Node.Description?.Engine.EngineVersion ?? "", target.Login?.ToString() ?? "-", file];

    private static IEnumerable<string> ListRemarks(UpgradePlan plan, RestartState cluster, string? version)
    {
        foreach (var remark in RestartText.ListLocked(plan.Steps.Select(step => step.Target).Concat(plan.Current)))
            yield return remark;
        if (plan.Steps.Count == 0)
            yield break;
        yield return "The daemons restart in this order, one at a time. Containers and routes keep serving. A restart interrupts the "
            + "node's exec, attach and logs sessions, its builds and backups, and connections that it relays between IPv4 and IPv6.";
        if (version is null)
            yield return "The program does not report its version, so a downgrade cannot be detected.";
        if (UpgradeLabels.Release(cluster.Swarm.Spec).Dispatcher.HeartbeatPeriod is var period && period < UpgradeLabels.HeartbeatPeriod)
        {
            yield return $"During the upgrade, the heartbeat period is {Humanized.Span(UpgradeLabels.HeartbeatPeriod)} instead of "
                + $"{Humanized.Span(period)}, so that no restart counts as a failure. A node that really fails is noticed after up to "
                + $"{Humanized.Span(UpgradeLabels.HeartbeatPeriod * 3)}.";
        }

        if (plan.Steps.Any(step => step.Target.Node.ManagerStatus is not null))
        {
            foreach (var remark in RestartText.ListManagerRemarks(cluster))
                yield return remark;
            yield return "You may not be able to downgrade a manager afterwards. Make a backup first: orch swarm backup FILE";
        }
    }
}
