using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Dispatch.Autoscaling;

/// <summary>
/// Finds the replicas whose removal would interrupt work. It does not rank them by their load: among replicas that are about equally
/// busy, the spread over the nodes decides.
/// </summary>
internal static class BusySlotPlan
{
    /// <summary>The thousandths of a CPU by which idle tasks differ.</summary>
    private const int Noise = 20;

    /// <summary>A slot is busy if its task serves a long request or uses over twice the idlest task's CPU. Null: no slot is busy.</summary>
    internal static List<int>? Plan(AutoscaleContext context)
    {
        var (state, loads) = (context.State, context.Loads);
        var tasks = state.Tasks.OfService(context.Service.Id).Where(task => task.IsServing).ToList();
        var (backends, least) = (loads.BusyBackends(context.Service.Id), tasks.Min(task => loads.Find(task)?.MilliCpus));
        List<int> busy =
        [
            .. tasks.Where(task => loads.Find(task)?.MilliCpus > (2L * least) + Noise || HasRequest(task)).Select(t => t.Slot).Distinct(),
        ];
        return busy.Count == 0 ? null : busy;

        bool HasRequest(ServiceTask task) => state.Nodes.TryGetValue(task.NodeId, out var node)
            && RouteTargets.AddressOf(state, task.NetworksAttachments, TunnelAddress.From(node)) is { } address
            && backends.Contains(address);
    }
}
