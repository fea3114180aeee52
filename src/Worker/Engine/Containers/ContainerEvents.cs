using Orchestrator.Worker.Engine.Events;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>Events about containers, with the attributes that Docker gives them.</summary>
internal static class ContainerEvents
{
    internal static void Publish(
        this EngineEvents events, StoredContainer container, string action, params ReadOnlySpan<(string Name, string Value)> more)
    {
        var attributes = new Dictionary<string, string>(container.Config.Labels, StringComparer.Ordinal)
        {
            ["image"] = container.Config.Image,
            ["name"] = container.Name,
        };
        foreach (var (name, value) in more)
            attributes[name] = value;
        events.Publish("container", action, container.Id, attributes);
    }

    /// <summary>Publishes for each network that the container has joined or left it.</summary>
    internal static void PublishNetworks(this EngineEvents events, string containerId, string action, IEnumerable<StoredEndpoint> endpoints)
    {
        foreach (var endpoint in endpoints)
        {
            events.Publish(
                "network", action, endpoint.NetworkId,
                new Dictionary<string, string>(StringComparer.Ordinal)
                {
                    ["container"] = containerId, ["name"] = endpoint.NetworkName, ["type"] = endpoint.Driver,
                });
        }
    }
}
