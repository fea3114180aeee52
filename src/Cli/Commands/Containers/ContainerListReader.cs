using System.Text.Json;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Commands.Containers;

/// <summary>Reads from <c>GET /containers/json</c> only the members that <see cref="ContainerRow"/> shows.</summary>
internal static class ContainerListReader
{
    /// <exception cref="JsonException">The text is not a list of containers.</exception>
    internal static List<ContainerSummary> Read(byte[] body) => JsonProperties.ReadList(body, ReadContainer);

    private static ContainerSummary ReadContainer(JsonElement container) => new()
    {
        Id = container.Text("Id") ?? throw new JsonException("a container has no Id"),
        Names = [.. container.Texts("Names")],
        Image = container.Text("Image") ?? "",
        Command = container.Text("Command") ?? "",
        Created = container.Number("Created") ?? 0,
        Ports = [.. container.Items("Ports").Select(ReadPort)],
        Labels = container.Map("Labels", value => value.GetString() ?? ""),
        State = container.Choice<ContainerRunState>("State") ?? default,
        Status = container.Text("Status") ?? "",
        NetworkSettings = new() { Networks = container.Member("NetworkSettings").Map("Networks", _ => new EndpointSettings()) },
        Mounts = [.. container.Items("Mounts").Select(ReadMount)],
        SizeRw = container.Number("SizeRw"),
        SizeRootFs = container.Number("SizeRootFs"),
    };

    private static PortSummary ReadPort(JsonElement port) => new()
    {
        Ip = port.Text("IP"),
        PrivatePort = (int)(port.Number("PrivatePort") ?? 0),
        PublicPort = (int?)port.Number("PublicPort"),
        Type = port.Text("Type") ?? "tcp",
    };

    private static MountPoint ReadMount(JsonElement mount) =>
        new() { Name = mount.Text("Name"), Source = mount.Text("Source") ?? "", Driver = mount.Text("Driver") };
}
