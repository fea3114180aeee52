using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Cli.Commands.Nodes.Upgrade.Checklist;

/// <summary>A step with the names of the services, volumes or nodes that it concerns.</summary>
/// <param name="Subjects">Null: the step could not be checked.</param>
internal sealed record ChecklistItem(ChecklistStep Step, IReadOnlyList<string>? Subjects);

/// <summary>Selects the <see cref="ChecklistSteps"/> that concern a cluster.</summary>
internal static class ChecklistPlan
{
    /// <summary>The oldest release of all nodes, so that the repetition of an interrupted upgrade has the same steps.</summary>
    /// <remarks>A node that has never described itself has never run a task.</remarks>
    internal static Version FindOldestRelease(IReadOnlyList<Node> nodes)
    {
        var described = nodes.Where(node => node.Description is not null).DefaultIfEmpty(nodes[0]);
        return described.Select(ClusterCapability.GetRelease).Order().First();
    }

    /// <summary>The manual's pages with all steps of an upgrade from the release. Empty: that upgrade has no steps.</summary>
    internal static IReadOnlyList<string> ListPages(Version oldest) =>
        [.. ChecklistSteps.Releases.Where(release => oldest <= release).Select(release => $"docs/upgrade/from-{release.ToString(2)}.md")];

    internal static IReadOnlyList<ChecklistItem> ListItems(Version oldest, ChecklistState state) =>
    [
        .. from step in ChecklistSteps.All
           where oldest <= step.LastRelease
           let subjects = step.FindSubjects(state)?.Order(StringComparer.Ordinal).ToList()
           where subjects is not []
           orderby step.Phase
           select new ChecklistItem(step, subjects),
    ];
}
