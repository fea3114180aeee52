using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Network;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>Changes a container's record when it joins or leaves a network after its creation. Errors have Docker's texts.</summary>
internal static class ConnectionPlan
{
    private const string Host = "host";
    private const string None = "none";

    /// <summary>The text of Docker before version 28. Scripts match either it or the one that follows it.</summary>
    private const string HostIsFixed = "container cannot be disconnected from host network or connected to host network";

    internal static (StoredContainer Next, EndpointRequest Endpoint)? Join(
        StoredContainer container, string network, EndpointSettings? settings, IReadOnlyList<HostNetwork> networks, List<Problem> problems)
    {
        var mode = ContainerNetworkPlan.NameOf(container.HostConfig.NetworkMode);
        void Refuse(string message) => problems.Add(new Problem("Container", message));

        if (network is Host or None or ContainerNetworkPlan.DefaultNetwork && settings is { Aliases.Count: > 0 })
            problems.Add(ContainerNetworkPlan.AliasNeedsOwnNetwork);
        else if (network == Host)
            Refuse($"{HostIsFixed}: cannot connect container to host network - container must be created in host network mode");
        else if (mode == Host || NamespaceModes.ContainerOf(mode) is not null)
            Refuse("container sharing network namespace with another container or host cannot be connected to any other network");
        else if (network == None || (mode == None && !container.LeftMode))
            Refuse("container cannot be connected to multiple networks with one of the networks in private (none) mode");
        else if (ContainerNetworkPlan.Find(network, networks) is not { } found)
            Refuse($"network {network} not found");
        else
            return (With(container, Others(container, network, networks).Append(new(found.Name, settings))),
                ContainerNetworkPlan.WithHostSettings(
                    ContainerNetworkPlan.Endpoint(
                        found, settings, ContainerNetworkPlan.NamesOf(container.Name, container.Id, container.Config.Hostname), problems),
                    container.HostConfig));
        return null;
    }

    /// <summary>The record without the network; null when the container is not connected to it.</summary>
    internal static StoredContainer? Leave(
        StoredContainer container, string network, IReadOnlyList<HostNetwork> networks, List<Problem> problems)
    {
        var mode = ContainerNetworkPlan.NameOf(container.HostConfig.NetworkMode);
        if (network == Host)
        {
            problems.Add(new Problem("Container", mode == Host
                ? $"{HostIsFixed}: cannot disconnect container from host network - container was created in host network mode"
                : HostIsFixed));
            return null;
        }

        var leavesMode = !container.LeftMode && RefersTo(mode, network, networks);
        var others = Others(container, network, networks).ToList();
        return leavesMode || others.Count < (container.Networking?.EndpointsConfig.Count ?? 0)
            ? With(container, others) with { LeftMode = container.LeftMode || leavesMode }
            : null;
    }

    private static StoredContainer With(StoredContainer container, IEnumerable<KeyValuePair<string, EndpointSettings?>> endpoints) =>
        container with { Networking = new NetworkingConfig { EndpointsConfig = endpoints.ToDictionary(StringComparer.Ordinal) } };

    private static IEnumerable<KeyValuePair<string, EndpointSettings?>> Others(
        StoredContainer container, string network, IReadOnlyList<HostNetwork> networks) =>
        (container.Networking?.EndpointsConfig ?? new Dictionary<string, EndpointSettings?>())
            .Where(e => !RefersTo(ContainerNetworkPlan.NameOf(e.Key), network, networks));

    /// <summary>Whether a reference means the network. Requests use its name, its id, or the beginning of its id.</summary>
    private static bool RefersTo(string reference, string network, IReadOnlyList<HostNetwork> networks) =>
        reference == network || (ContainerNetworkPlan.Find(reference, networks) is { } found && found.Name == network);
}
