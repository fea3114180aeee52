using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Standbys;

/// <summary>Keeps <see cref="OwnedVolume.UnfitStandbys"/> in line with the scheduler's filters.</summary>
internal static class StandbyFitPlan
{
    internal static VolumeDecision Plan(VolumeGroup group)
    {
        if (group.Volumes.All(volume => volume.Standbys.Count + volume.UnfitStandbys.Count == 0))
            return VolumeDecision.Nothing;
        var (volumes, choice) = (group.Volumes, new NodeChoice(group.Writers));
        var unfit = volumes.SelectMany(volume => volume.Standbys).Distinct()
            .Where(id => group.State.Nodes.GetValueOrDefault(id) is { } node && NodeFit.TakesVolumes(node) && !choice.CanRun(node))
            .ToList();
        return VolumeDecision.Edit(
                from volume in volumes
                let own = volume.Standbys.Intersect(unfit).ToList()
                where !own.SequenceEqual(volume.UnfitStandbys)
                select volume with { UnfitStandbys = own })
            .OrElse(() => VolumeDecision.WaitFor(
                unfit.Count > 0 || group.Writers.Wanted.Any(task => Competes(task) || HasAffinity(group, task))
                    ? VolumeWaits.Capacity
                    : VolumeWaits.None));
    }

    private static bool HasAffinity(VolumeGroup group, ServiceTask task) =>
        group.State.Services.TryGetValue(task.ServiceId, out var service) && AffinityRules.Concern(group.State, service);

    /// <summary>Other tasks can take what this one needs. Only its volumes are planned again for such a change.</summary>
    private static bool Competes(ServiceTask task) => task is { HostPorts.Count: > 0 } or { Spec.Placement.MaxReplicas: > 0 }
        or { Spec.Resources.Reservations: { NanoCpus: > 0 } or { MemoryBytes: > 0 } or { GenericResources.Count: > 0 } };
}
