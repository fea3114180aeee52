using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Model.Networking;

namespace Orchestrator.Manager.State.Networking;

/// <summary>A port that orch opens on the nodes.</summary>
/// <param name="Purpose">The user of the port, as messages name it after "in use by".</param>
/// <param name="Flag">The flag that moves the port; null for a port that is fixed once the cluster runs.</param>
internal sealed record OwnPort(string Protocol, int Number, string Purpose, string? Flag = null)
{
    /// <summary>The member of the swarm's spec that chooses it.</summary>
    internal string Member { get; init; } = "";

    /// <summary>Some nodes do not open it, so a service may publish it there in host mode.</summary>
    internal bool IsOnSomeNodes { get; init; }

    /// <summary>Release 0.11.0 denies its number to deployers in Apply, whose results must not change.</summary>
    internal bool IsKnownToApply { get; init; } = true;
}

/// <summary>The register of orch's own ports. Whatever gives out or admits a port asks it.</summary>
internal static class OwnPorts
{
    /// <summary>The purpose of the ports that the proxies hold only for TCP routes.</summary>
    internal const string TcpRoutes = "a TCP route";

    /// <summary>The ports that are open in this state.</summary>
    internal static IEnumerable<OwnPort> InUse(ClusterState state) =>
        List(state, hasUsers: state.Users.Count > 0, encrypts: () => state.Networks.Values.Any(n => NetworkEncryption.IsOn(n.Options)));

    /// <summary>Those, and the ports that the first user and the first encrypted network will need. It passes over no table.</summary>
    internal static IEnumerable<OwnPort> Reserved(ClusterState state) => List(state, hasUsers: true, encrypts: () => true);

    private static IEnumerable<OwnPort> List(ClusterState state, bool hasUsers, Func<bool> encrypts)
    {
        if (state.Swarm is not { } swarm)
            yield break;

        // Each number is listed once: one manager's cluster port may be the users' port of a manager on another host.
        var managers = state.NodeIndex.Managers.Values.Select(ManagerAddresses.PortsOf).Where(ports => ports.Length > 0).ToList();
        var clusterPorts = managers.Select(ports => ports[0]).Distinct().ToList();
        foreach (var port in clusterPorts)
            yield return new("tcp", port, "the managers") { IsOnSomeNodes = true };
        foreach (var port in hasUsers ? managers.Select(ports => ports[1]).Except(clusterPorts) : [])
            yield return new("tcp", port, "the managers' API for users") { IsOnSomeNodes = true };

        yield return new("udp", (int)swarm.DataPathPort, "the tunnels between the nodes");
        if (encrypts())
            yield return new("udp", (int)swarm.DataPathPort + 1, "the tunnels of encrypted networks") { IsKnownToApply = false };

        // The two ports are used in turn, so the idle one is needed at the next rotation of the keys.
        if (swarm.Spec.WireGuard is { Enabled: true } encryption)
        {
            yield return new("udp", encryption.Port, "WireGuard", "--encrypt-port") { Member = "WireGuard.Port" };
            yield return new("udp", encryption.Port + 1, "WireGuard", "--encrypt-port") { Member = "WireGuard.Port" };
        }

        if (state.Registry?.Spec is { } registry)
            yield return new("tcp", registry.Port, "the cluster's registry", "orch registry enable --port") { IsKnownToApply = false };
        foreach (var port in state.RouteIndex.ReservedPorts.Distinct())
        {
            var (purpose, flag) = state.RouteIndex.Config.ListPorts().Contains(port)
                ? ("the proxy", "--proxy-http-port or --proxy-https-port")
                : (TcpRoutes, "its key 'published'");
            yield return new("tcp", port, purpose, flag) { IsOnSomeNodes = true, IsKnownToApply = false };
        }
    }
}
