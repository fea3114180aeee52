using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.State.Proposals;

/// <summary>Checks a service's metric and placement rules against the services that they name.</summary>
/// <param name="requested">The specs of the request, which take the place of the stored ones.</param>
internal sealed class PeerAdmission(ClusterState state, IReadOnlyList<ServiceSpec> requested, ServiceSpec spec)
{
    private const string With = $"{ServiceAffinity.Path}.{nameof(ServiceAffinity.With)}";
    private const string Apart = $"{ServiceAffinity.Path}.{nameof(ServiceAffinity.Apart)}";

    /// <summary>A service that was removed later blocks no other change. Tasks can be apart from a service that does not exist.</summary>
    internal IEnumerable<Problem> Check(ServiceSpec? stored)
    {
        foreach (var (where, key) in ListNeeded(spec).Except(stored is null ? [] : ListNeeded(stored)).Where(n => Find(n.Key) is null))
            yield return new(where, StackPeers.DescribeMissing(spec, key)) { Item = key };
        if (ServiceAffinity.Find(spec.TaskTemplate) is not { } rules)
            yield break;
        foreach (var problem in CheckCompanions())
            yield return problem;
        foreach (var key in rules.With.Where(key => Find(key) is { Mode.IsJob: true }))
            yield return new(With, $"{key} is a job, whose tasks end: name a service that keeps running") { Item = key };
        foreach (var key in rules.Apart)
        {
            if (Find(key) is { } other && other.Name != spec.Name && FindBlocker(other) is { } blocker)
                yield return new(Apart, $"the service cannot run apart from {key}, {blocker}") { Item = key };
        }
    }

    private static IEnumerable<(string Where, string Key)> ListNeeded(ServiceSpec spec) =>
    [
        .. (ServiceAffinity.Find(spec.TaskTemplate)?.With ?? []).Select(key => (With, key)),
        .. new[] { AutoscaleOptions.Effective(spec)?.Metric?.Service }.OfType<string>()
            .Select(key => (AutoscaleOptions.Table.Locate(spec, "Metric.Service"), key)),
    ];

    /// <summary>The validation of the spec alone has the cases with one service and one name.</summary>
    private IEnumerable<Problem> CheckCompanions()
    {
        var companions = AffinityRules.ListCompanions(spec, Find);
        if (companions.Exists(other => other.Name == spec.Name))
        {
            if (companions.Find(other => other.Name != spec.Name && Names(other, r => r.With, spec)) is { } last)
                yield return new(With, $"{last.Name} runs with this service, so each would wait for the other: keep one of the two rules");
            yield break;
        }

        foreach (var first in companions.Prepend(spec))
        {
            foreach (var second in companions.Prepend(spec).Where(other => other.Name != first.Name && Names(first, r => r.Apart, other)))
            {
                if (first.Name != spec.Name || !Names(spec, r => r.With, second))
                    yield return new(With, $"it puts {first.Name} and {second.Name} on one node, but {first.Name} has to run apart");
            }
        }
    }

    private static bool Names(ServiceSpec owner, Func<ServiceAffinity, IReadOnlyList<string>> list, ServiceSpec other) =>
        ServiceAffinity.Find(owner.TaskTemplate) is { } rules && list(rules).Any(key => StackPeers.FullName(owner, key) == other.Name);

    private string? FindBlocker(ServiceSpec other)
    {
        if (other.Mode.IsGlobal)
            return "which is global: give the two services placement constraints that exclude each other";
        if (PlacementGroup.List(spec.TaskTemplate).Any(group => PlacementGroup.Find(other.TaskTemplate, group.Name) is not null))
            return "because they share a namespace, a socket or a path of one node";
        return (FindSharedVolume(spec, other) ?? FindSharedVolume(other, spec)) is { } name
            ? $"because they share volume {name}, which is on one node"
            : null;
    }

    /// <summary>A volume that the first service writes, and that holds the tasks of both on its node.</summary>
    private static string? FindSharedVolume(ServiceSpec writer, ServiceSpec other) => (
        from written in VolumeMounts.All(writer.TaskTemplate)
        where !written.ReadOnly && IsOnOneNode(writer, written)
        where VolumeMounts.All(other.TaskTemplate).Any(mount => mount.Source == written.Source && IsOnOneNode(other, mount))
        select written.Source).FirstOrDefault();

    private static bool IsOnOneNode(ServiceSpec service, Mount mount) => VolumeMounts.IsOwnable(mount) && VolumeMounts.HasFixedName(mount)
        && !mount.IsSharedFolder && VolumeMounts.Policy(mount).Data != VolumeDataMode.Local && ReplicaSharing.FitsOneNode(service);

    private ServiceSpec? Find(string key) =>
        requested.FirstOrDefault(other => other.Name == StackPeers.FullName(spec, key) && StackPeers.AreInOneStack(spec, other))
        ?? state.ServiceIndex.FindPeer(spec, key)?.Spec;
}
