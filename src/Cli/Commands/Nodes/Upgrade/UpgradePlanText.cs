using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Nodes.Upgrade;

/// <summary>The plan of an upgrade, with all that the upgrade cannot guarantee.</summary>
internal static class UpgradePlanText
{
    private const int MaxColumns = 120;

    /// <param name="version">The version of the release; null if it is not known.</param>
    internal static string Render(UpgradePlan plan, UpgradeState cluster, string? version, Screen? screen)
    {
        var rows = plan.Steps.Select(step => Row(step.Target, step.File.Name))
            .Concat(plan.Current.Select(target => Row(target, target.Facts is null ? "- (runs this version)" : "- (runs this release)")));
        var remarks = ListRemarks(plan, cluster, version).Select(remark => RenderItem(remark, screen));
        return $"{TextTable.Render([["NODE", "ROLE", "VERSION", "LOGIN", "INSTALL"], .. rows])}\n{string.Concat(remarks)}";
    }

    /// <summary>The lines of a list's item.</summary>
    private static string RenderItem(string text, Screen? screen)
    {
        var columns = Math.Min(screen?.Columns ?? MaxColumns, MaxColumns) - 2;
        return $"- {string.Join("\n  ", WordWrap.Lines(ControlCharacters.Escape(text), columns))}\n";
    }

    private static IReadOnlyList<string> Row(SurveyedNode target, string file)
    {
        var role = target.Node.ManagerStatus switch { null => "worker", { Leader: true } => "leader", _ => "manager" };
        string[] cells = [target.Name, role, target.Node.Description?.Engine.EngineVersion ?? "", target.Login?.ToString() ?? "-", file];
        return [.. cells.Select(cell => ControlCharacters.Escape(cell))];
    }

    private static IEnumerable<string> ListRemarks(UpgradePlan plan, UpgradeState cluster, string? version)
    {
        foreach (var target in plan.Steps.Select(step => step.Target).Concat(plan.Current).Where(target => target.IsLocked))
            yield return $"{target.Name} is locked, and is unlocked first.";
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
            foreach (var remark in ListManagerRemarks(cluster))
                yield return remark;
        }
    }

    private static IEnumerable<string> ListManagerRemarks(UpgradeState cluster)
    {
        var keepsQuorum = UpgradePlan.KeepsQuorum(cluster);
        if (!keepsQuorum)
        {
            yield return $"The cluster has {Humanized.Count(cluster.Managers.Count, "manager")}. While a manager restarts, "
                + "commands fail and no task is started or replaced.";
        }

        if (cluster.Swarm.Spec.EncryptionConfig.AutoLockManagers)
        {
            yield return "Each manager is unlocked after its restart." + (keepsQuorum ? ""
                : " If this command is interrupted just then, you need the unlock key. Make sure that you have it: orch swarm unlock-key");
        }

        yield return "You may not be able to downgrade a manager afterwards. Make a backup first: orch swarm backup FILE";
    }
}
