using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Routes.Traefik;

namespace Orchestrator.Manager.State.Replay;

/// <summary>Apply refuses an entry whose routes conflict, so a replay needs the labels of Traefik that the nodes then read.</summary>
internal static class TraefikReplay
{
    /// <summary>A manager that is joining has not reported its release yet. It reads the present log, so it is not an older one.</summary>
    internal static TraefikSupport FindSupport(NodeIndex nodes)
    {
        if (AnyLacks(nodes.Managers.Values, ApplyChanges.TraefikOptions))
            return TraefikSupport.Basic;
        if (AnyLacks(nodes.Outdated.Values, ApplyChanges.RoutePages))
            return TraefikSupport.Extended;
        var described = nodes.Outdated.Values.Where(node => node.Description is not null);
        return !described.All(ClusterCapabilities.TcpRoutes.IsSupportedBy) ? TraefikSupport.Pages : TraefikSupport.Full;
    }

    private static bool AnyLacks(IEnumerable<Node> nodes, ApplyChange change) =>
        nodes.Any(node => node.Description is not null && !change.IsKnownTo(node));
}
