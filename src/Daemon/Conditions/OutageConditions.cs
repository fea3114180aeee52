using Orchestrator.Daemon.Membership;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Worker.Agent.Volumes;

namespace Orchestrator.Daemon.Conditions;

/// <summary>The conditions of a node that has lost its managers: its frozen containers, and the way on without the managers.</summary>
internal static class OutageConditions
{
    internal static void Check(NodeConditions conditions, VolumeAgent volumes, ActiveNode? member)
    {
        // With three managers the cause is a partition, in which the freeze is wanted.
        var advice = member?.Managers is { Known.Count: < 3, Dispatcher.Leader: null } ? $"; {ProblemTypes.FreezeAdvice}" : "";
        conditions.SetAll(ConditionTypes.VolumeFrozen, volumes.Frozen.Select(frozen => (frozen.Volume,
            $"volume {frozen.Volume} has no lease, so this node has frozen {string.Join(", ", frozen.Containers)} until it gets one from "
            + $"a leader, or from all of the volume's standbys{advice}")));

        var isAlone = conditions.Current.Any(condition => condition.Type == ConditionTypes.ManagerUnreachable);
        conditions.Set(
            ConditionTypes.TakeoverPossible, "",
            isAlone && member?.StateCopy is { OnlyManager: { } manager, HasCopy: true }
                ? $"this worker has a copy of the cluster's state. If the manager at {manager.Address} is switched off and will not be "
                    + "back soon, run \"orch swarm takeover\" here"
                : null);
    }
}
