using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Nodes.Restarts;

/// <summary>The form of a printed plan, and the remarks that an upgrade and a reboot share.</summary>
internal static class RestartText
{
    private const int MaxColumns = 120;

    internal static string Render(IEnumerable<IReadOnlyList<string>> rows, IEnumerable<string> remarks, Screen? screen)
    {
        var columns = Math.Min(screen?.Columns ?? MaxColumns, MaxColumns) - 2;
        var items = remarks.Select(remark => $"- {string.Join("\n  ", WordWrap.Lines(ControlCharacters.Escape(remark), columns))}\n");
        return $"{TextTable.Render([.. rows.Select(Escape)])}\n{string.Concat(items)}";
    }

    internal static IEnumerable<string> ListLocked(IEnumerable<SurveyedNode> targets) =>
        targets.Where(target => target.IsLocked).Select(target => $"{target.Name} is locked, and is unlocked first.");

    internal static IEnumerable<string> ListManagerRemarks(RestartState cluster)
    {
        var keepsQuorum = RestartRules.KeepsQuorum(cluster);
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
    }

    private static IReadOnlyList<string> Escape(IReadOnlyList<string> row) => [.. row.Select(cell => ControlCharacters.Escape(cell))];
}
