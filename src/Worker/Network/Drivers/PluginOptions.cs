using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Worker.Network.Drivers;

/// <summary>The options that describe a container to a network plugin, under Docker's names.</summary>
internal static class PluginOptions
{
    private const string Published = "com.docker.network.portmap";
    private const string Exposed = "com.docker.network.endpoint.exposedports";
    private const int Tcp = 6;
    private const int Udp = 17;

    internal static JsonObject Build(SandboxRequest container, EndpointRequest endpoint)
    {
        var options = new JsonObject
        {
            [Exposed] = new JsonArray(
                [.. container.HostPorts.Select(port => new JsonObject { ["Proto"] = Number(port), ["Port"] = port.ContainerPort })]),
            [Published] = new JsonArray([.. container.HostPorts.Select(Port)]),
        };
        foreach (var (name, value) in endpoint.DriverOptions ?? new Dictionary<string, string>())
            options[name] = value;
        return options;
    }

    /// <summary>
    /// The ports that a driver says it has published. Entries that are not as Docker writes them are left out: they are only shown.
    /// </summary>
    internal static ImmutableArray<BoundPort> Ports(JsonObject? facts)
    {
        var ports = ImmutableArray.CreateBuilder<BoundPort>();
        foreach (var port in (facts?[Published] as JsonArray ?? []).OfType<JsonObject>())
        {
            if (ReadInteger(port, "Port") is { } inside && ReadInteger(port, "HostPort") is > 0 and var outside)
            {
                var address = AddressText.TryRead(
                    port["HostIP"] is JsonValue text && text.TryGetValue<string>(out var ip) ? ip : null, out var read)
                    ? read
                    : null;
                ports.Add(new(ReadInteger(port, "Proto") == Udp ? PortProtocol.Udp : PortProtocol.Tcp, address, outside, inside));
            }
        }

        return ports.ToImmutable();
    }

    private static int? ReadInteger(JsonObject port, string member) =>
        port[member] is JsonValue value && value.TryGetValue<int>(out var number) ? number : null;

    private static JsonObject Port(PortRequest port) => new()
    {
        ["Proto"] = Number(port),
        ["IP"] = "",
        ["Port"] = port.ContainerPort,
        ["HostIP"] = port.HostIp?.ToString() ?? "",
        ["HostPort"] = port.HostPort,
        ["HostPortEnd"] = port.IsRange ? port.LastHostPort : port.HostPort,
    };

    private static int Number(PortRequest port) => port.Protocol == PortProtocol.Udp ? Udp : Tcp;
}
