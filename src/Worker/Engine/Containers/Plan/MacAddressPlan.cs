using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Network;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>Maps between the container-wide MAC address of older clients and the endpoint of the container's network mode.</summary>
internal static class MacAddressPlan
{
    private const string Field = "MacAddress";

    /// <summary>Returns the request's endpoints with its container-wide address.</summary>
    internal static NetworkingConfig? Apply(ContainerCreateRequest request, IReadOnlyList<HostNetwork> networks, List<Problem> problems)
    {
        var mode = ContainerNetworkPlan.NameOf(request.HostConfig?.NetworkMode);
        if (mode == NamespaceModes.Host || NamespaceModes.ContainerOf(mode) is not null)
        {
            if (!string.IsNullOrEmpty(request.MacAddress)
                || request.NetworkingConfig?.EndpointsConfig.GetValueOrDefault(mode) is { MacAddress.Length: > 0 })
                problems.Add(new(Field, "conflicting options: mac-address and the network mode"));
            return request.NetworkingConfig;
        }

        if (string.IsNullOrEmpty(request.MacAddress) || mode == NamespaceModes.None)
            return request.NetworkingConfig;

        var endpoints = (request.NetworkingConfig ?? new()).EndpointsConfig.ToDictionary(StringComparer.Ordinal);
        var key = ContainerNetworkPlan.KeyOf(mode, endpoints.Keys, networks) ?? ContainerNetworkPlan.Find(mode, networks)?.Name ?? mode;
        var own = endpoints.GetValueOrDefault(key) ?? new();
        if (own.MacAddress.Length > 0 && !own.MacAddress.Equals(request.MacAddress, StringComparison.OrdinalIgnoreCase))
            problems.Add(new(Field, $"the container's MAC address {request.MacAddress} differs from {own.MacAddress} on network {key}"));
        endpoints[key] = own with { MacAddress = request.MacAddress };
        return new() { EndpointsConfig = endpoints };
    }

    /// <summary>The address that the user has chosen; null if it is generated.</summary>
    internal static string? Requested(StoredContainer container)
    {
        var endpoints = (container.Networking ?? new()).EndpointsConfig;
        return ContainerNetworkPlan.KeyOf(ContainerNetworkPlan.NameOf(container.HostConfig.NetworkMode), endpoints.Keys, []) is { } key
            && endpoints[key] is { MacAddress: { Length: > 0 } address }
            ? address
            : null;
    }
}
