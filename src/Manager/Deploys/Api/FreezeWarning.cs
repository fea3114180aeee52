using Orchestrator.Manager.Standbys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Standbys;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Deploys.Api;

/// <summary>Warns of standby copies in a cluster that needs every manager. A new volume has no record yet, so the specs count.</summary>
internal static class FreezeWarning
{
    internal static IEnumerable<string> List(ClusterState state, IReadOnlyList<ServiceSpec> services)
    {
        if (!FreezeRules.NeedsEveryManager(state))
            yield break;
        var copied = (
            from service in services
            from mount in VolumeMounts.All(service.TaskTemplate)
            where VolumeMounts.Policy(mount).Copies > 0
            select (Mount: mount, service.TaskTemplate)).ToList();
        var exposed = copied
            .Where(use => !FailoverPolicy.IsManual(use.Mount.VolumeOptions) && MayFreeze(state, use.Mount, use.TaskTemplate))
            .Select(use => use.Mount.Source ?? "").Distinct(StringComparer.Ordinal).ToList();
        if (exposed.Count > 0)
        {
            yield return $"WARNING: if a manager is lost while it has the standby copy of volume {string.Join(" or ", exposed)}, "
                + $"that volume's tasks freeze on their healthy node: {ProblemTypes.FreezeAdvice}";
        }

        if (copied.Count > 0 && TakeoverRules.FindUnprepared(state) is { } advice)
            yield return $"WARNING: {advice}";
    }

    /// <summary>A manager has a standby copy, or the workers are too few for the primary and all copies.</summary>
    private static bool MayFreeze(ClusterState state, Mount mount, TaskSpec template)
    {
        if (state.Volumes.GetValueOrDefault(mount.Source ?? "") is { } volume && FreezeRules.FindVitalStandby(state, volume) is not null)
            return true;
        var copies = VolumeMounts.Policy(mount).Copies;
        var fit = state.Nodes.Values.Where(node => NodeFit.TakesVolumes(node) && NodeFit.Allows(node, template));
        var workers = fit.Where(node => !state.NodeIndex.Managers.ContainsKey(node.Id)).Take(copies + 1).Count();
        return workers <= copies && fit.Count() > Math.Max(workers, 1);
    }
}
