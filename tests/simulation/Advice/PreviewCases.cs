using Orchestrator.Manager.Previews;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using static Orchestrator.Shared.Model.Problems.ProblemTypes;

namespace Orchestrator.Tests.Simulation.Advice;

/// <summary>Previews that do not expire.</summary>
internal static class PreviewCases
{
    internal static IEnumerable<AdviceCase> All =>
    [
        new(new(PreviewSuspended, "rm"), async lab =>
        {
            await lab.DeployAsync($"web: {{{AdviceLab.Sleeper}}}", flags: "--expire 7d");
            lab.Apply(new ForceNewCluster(lab.State.NodeIndex.Managers.Values.Single().Id, "10.0.0.1:2377") { At = lab.Now });
            lab.EachTurn(() => AdvanceRemoval(lab));
        }),
    ];

    /// <summary>The leader's loop, for nodes that have no data of the preview.</summary>
    private static void AdvanceRemoval(AdviceLab lab)
    {
        if (lab.State.Lifetimes.GetValueOrDefault("app") is not { Removal: not null } lifetime)
            return;
        var plan = new StackRemovalPlan(lab.State, lifetime, lab.Now);
        var progress = plan.ListDue(new Dictionary<NodeId, NodeProgress>()).ToDictionary(node => node.Id, _ => new NodeProgress(2));
        if (plan.Plan(progress, TimeSpan.Zero) is { } step)
            lab.Apply(step);
    }
}
