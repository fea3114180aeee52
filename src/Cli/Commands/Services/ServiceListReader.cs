using System.Text.Json;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Commands.Services;

/// <summary>
/// Reads from <c>GET /services</c> only the members that <see cref="ServiceRow"/> shows. Jobs and autoscaled services are left to the
/// serialiser.
/// </summary>
internal static class ServiceListReader
{
    /// <exception cref="JsonException">The text is not a list of services.</exception>
    internal static List<Service> Read(byte[] body) => JsonProperties.ReadList(body, ReadService);

    private static Service ReadService(JsonElement service)
    {
        var spec = service.Member("Spec");
        var (mode, template, status) = (spec.Member("Mode"), spec.Member("TaskTemplate"), service.Member("ServiceStatus"));
        var (replicated, isGlobal) = (mode.Member("Replicated"), mode.Member("Global").IsPresent());
        if (!(replicated.IsPresent() || isGlobal) || service.Member("AutoscaleStatus").IsPresent() || service.Text("ID") is not { } id)
            return ModelJson.Type<Service>().Read(service) ?? throw new JsonException("expected a service, not null");
        return new()
        {
            Id = new(id),
            Spec = new()
            {
                Name = spec.Text("Name") ?? "",
                Labels = spec.Map("Labels", value => value.GetString() ?? ""),
                Mode = isGlobal ? new() { Global = new() } : new() { Replicated = new() { Replicas = replicated.Count("Replicas") } },
                TaskTemplate = new()
                {
                    ContainerSpec = new() { Image = template.Member("ContainerSpec").Text("Image") ?? "" },
                    Placement = new() { MaxReplicas = template.Member("Placement").Count("MaxReplicas") ?? 0 },
                },
            },
            Endpoint = new() { Ports = [.. service.Member("Endpoint").Items("Ports").Select(ReadPort)] },
            UpdateStatus = service.Member("UpdateStatus").Choice<UpdateState>("State") is { } state ? new() { State = state } : null,
            UpdatesPaused = service.Member("UpdatesPaused").ValueKind == JsonValueKind.True,
            ServiceStatus = !status.IsPresent() ? null : new()
            {
                RunningTasks = status.Count("RunningTasks") ?? 0,
                DesiredTasks = status.Count("DesiredTasks") ?? 0,
                CompletedTasks = status.Count("CompletedTasks") ?? 0,
                NotReadyTasks = status.Count("NotReadyTasks") ?? 0,
            },
        };
    }

    private static PortConfig ReadPort(JsonElement port) => new()
    {
        Protocol = port.Text("Protocol") ?? "",
        TargetPort = (int)(port.Number("TargetPort") ?? 0),
        PublishedPort = (int)(port.Number("PublishedPort") ?? 0),
        PublishMode = port.Text("PublishMode") ?? "",
        HostIp = port.Text("HostIp"),
    };
}
