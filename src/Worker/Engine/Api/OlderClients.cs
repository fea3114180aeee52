using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers.Plan;

namespace Orchestrator.Worker.Engine.Api;

/// <summary>The differences in requests and responses about containers that clients of older API versions rely on.</summary>
internal static class OlderClients
{
    /// <summary>Before 1.40 a client sends the limit of processes as 0 in every update, which must not remove the limit.</summary>
    internal static ContainerUpdateRequest Read(ContainerUpdateRequest update, ApiVersion version) =>
        IsBefore(version, 40) ? update with { PidsLimit = null } : update;

    internal static ContainerSummary Show(ContainerSummary row, ApiVersion version) =>
        IsBefore(version, 46) ? row with { HostConfig = row.HostConfig with { Annotations = null } } : row;

    /// <summary>Before 1.45 the aliases on a network with name resolution include the short id and the host name.</summary>
    internal static ContainerInspect Show(ContainerInspect container, ApiVersion version)
    {
        if (!IsBefore(version, 45))
            return container;
        string[] own = [container.Id[..12], container.Config.Hostname ?? container.Id[..12]];
        var networks = container.NetworkSettings.Networks.ToDictionary(
            n => n.Key,
            n => n.Key is ContainerNetworkPlan.DefaultNetwork or NamespaceModes.Host or NamespaceModes.None
                || NamespaceModes.ContainerOf(n.Key) is not null
                ? n.Value
                : n.Value with { Aliases = [.. n.Value.Aliases.Union(own, StringComparer.Ordinal)] },
            StringComparer.Ordinal);
        return container with { NetworkSettings = container.NetworkSettings with { Networks = networks } };
    }

    private static bool IsBefore(ApiVersion version, int minor) => version.CompareTo(new(1, minor)) < 0;
}
