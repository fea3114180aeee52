using System.Security.Cryptography;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Network.Setup;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Sandboxes;

/// <summary>
/// Gives a container a default gateway if the plugins of its networks name none: an interface on a bridge for this purpose, as with Docker.
/// Published ports lead there too. Only the network thread uses this object.
/// </summary>
internal sealed class DefaultGateway(HostState state, NetworkSetup networks, SandboxConnections connections)
{
    /// <summary>Docker's name. Users create a network of this name themselves to choose its subnet.</summary>
    private const string Name = "docker_gwbridge";

    /// <summary>Connects a running container to the bridge, or disconnects it, after its networks have changed.</summary>
    internal SandboxFile Follow(SandboxFile file)
    {
        var id = file.Request.Id;
        var present = file.Sandbox.Endpoints.FirstOrDefault(endpoint => endpoint.IsGatewayOnly);
        if (state.NeedsDefaultGateway(file) == present is not null)
            return file;
        if (present is not null)
            return connections.Disconnect(id, present.NetworkId);
        var wanted = new EndpointRequest { NetworkId = Ensure().Id, IsGatewayOnly = true };
        return connections.Connect(id, wanted, connections.Choose(id, wanted));
    }

    private HostNetwork Ensure() => state.Networks.Values.FirstOrDefault(network => network.Network.Name == Name)?.Network
        ?? networks.Ensure(
            new HostNetwork { Id = IdText.Host(RandomNumberGenerator.GetBytes(32)), Name = Name, Bridge = new() { Isolated = true } });
}
