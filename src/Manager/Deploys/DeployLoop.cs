using Orchestrator.Manager.Problems;
using Orchestrator.Manager.State;

namespace Orchestrator.Manager.Deploys;

/// <summary>The leader's loop that takes every deploy to its end.</summary>
internal sealed class DeployLoop(LeaderContext leader, ProblemFinder finder, IdSource ids)
{
    internal Task RunAsync(CancellationToken stop) =>
        new LeaderLoop("deploys", StateParts.Deploys, leader).RunAsync(new OpenDeploys(finder, leader.Time, ids).Plan, stop);
}
