using System.Diagnostics;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Nodes.Upgrade.Checklist;

/// <summary>The steps that an upgrade leaves to the operator.</summary>
internal static class ChecklistText
{
    /// <param name="version">The release to install. Null: it is not known, and counts as this client's.</param>
    internal static async Task<string> CreateAsync(
        ClusterConnections connections, UpgradeState cluster, string? version, Screen? screen, CancellationToken stop)
    {
        if (version is not (null or Release.Version))
            return $"This client knows only the steps of an upgrade to orch {Release.Version}. Read docs/upgrade.md of orch {version}.\n";
        var oldest = ChecklistPlan.FindOldestRelease(cluster.Nodes);
        return ChecklistPlan.ListPages(oldest).Count == 0
            ? $"An upgrade from orch {oldest} needs no other steps.\n"
            : Render(oldest, await ChecklistState.ReadAsync(connections, cluster, stop), screen);
    }

    internal static string Render(Version oldest, ChecklistState state, Screen? screen)
    {
        var (items, pages) = (ChecklistPlan.ListItems(oldest, state), string.Join(", ", ChecklistPlan.ListPages(oldest)));
        if (items.Count == 0)
            return $"No step that orch can check concerns this cluster. The manual has the others: {pages}\n";
        var phases = items.GroupBy(item => item.Step.Phase).Select(phase =>
            $"{Title(phase.Key)}:\n{string.Concat(phase.Select(item => UpgradePlanText.RenderItem(Describe(item), screen)))}\n");
        var failures = items.Any(item => item.Subjects is null) ? state.Failures : [];
        return string.Concat(phases.Concat(failures.Select(failure => ControlCharacters.Escape(failure) + "\n")))
            + $"The manual has the details, and the steps that orch cannot check: {pages}\n";
    }

    private static string Describe(ChecklistItem item) =>
        $"{(item.Subjects is null ? "Could not be checked" : string.Join(", ", item.Subjects))}: {item.Step.Text}";

    private static string Title(ChecklistPhase phase) => phase switch
    {
        ChecklistPhase.BeforeUpgrade => "Before the upgrade",
        ChecklistPhase.DuringUpgrade => "During the upgrade",
        ChecklistPhase.AfterUpgrade => "After the upgrade",
        ChecklistPhase.BeforeDeploy => "Before the next deploy",
        _ => throw new UnreachableException(),
    };
}
