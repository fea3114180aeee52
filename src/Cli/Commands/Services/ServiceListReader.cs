using System.Text.Json;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Commands.Services;

/// <summary>
/// Reads from <c>GET /services</c> only the members that <see cref="ServiceRow"/> shows. The serialiser would first build the contracts of
/// a hundred types, which takes a third of the command's time. Jobs and autoscaled services are left to it.
/// </summary>
internal static class ServiceListReader
{
    /// <exception cref="JsonException">The text is not a list of services.</exception>
    internal static List<Service> Read(byte[] body)
    {
        using var list = JsonDocument.Parse(body);
        try
        {
            return [.. list.RootElement.EnumerateArray().Select(Read)];
        }
        catch (Exception wrongKind) when (wrongKind is InvalidOperationException or FormatException)
        {
            throw new JsonException(wrongKind.Message, wrongKind);
        }
    }

    private static Service Read(JsonElement service)
    {
        var spec = Member(service, "Spec");
        var (mode, template, status) = (Member(spec, "Mode"), Member(spec, "TaskTemplate"), Member(service, "ServiceStatus"));
        var (replicated, isGlobal) = (Member(mode, "Replicated"), Has(Member(mode, "Global")));
        if (!(Has(replicated) || isGlobal) || Has(Member(service, "AutoscaleStatus")) || Text(service, "ID") is not { } id)
            return service.Deserialize(ModelJson.TypeInfo<Service>()) ?? throw new JsonException("expected a service, not null");
        return new()
        {
            Id = new(id),
            Spec = new()
            {
                Name = Text(spec, "Name") ?? "",
                Labels = ReadLabels(Member(spec, "Labels")),
                Mode = isGlobal ? new() { Global = new() } : new() { Replicated = new() { Replicas = Number(replicated, "Replicas") } },
                TaskTemplate = new()
                {
                    ContainerSpec = new() { Image = Text(Member(template, "ContainerSpec"), "Image") ?? "" },
                    Placement = new() { MaxReplicas = Number(Member(template, "Placement"), "MaxReplicas") ?? 0 },
                },
            },
            Endpoint = new() { Ports = ReadPorts(Member(Member(service, "Endpoint"), "Ports")) },
            UpdateStatus = ReadUpdate(Text(Member(service, "UpdateStatus"), "State")),
            UpdatesPaused = Member(service, "UpdatesPaused").ValueKind == JsonValueKind.True,
            ServiceStatus = !Has(status) ? null : new()
            {
                RunningTasks = Number(status, "RunningTasks") ?? 0,
                DesiredTasks = Number(status, "DesiredTasks") ?? 0,
                CompletedTasks = Number(status, "CompletedTasks") ?? 0,
                NotReadyTasks = Number(status, "NotReadyTasks") ?? 0,
            },
        };
    }

    private static Dictionary<string, string> ReadLabels(JsonElement labels)
    {
        var read = new Dictionary<string, string>(StringComparer.Ordinal);
        if (!Has(labels))
            return read;
        foreach (var label in labels.EnumerateObject())
            read[label.Name] = label.Value.GetString() ?? "";
        return read;
    }

    private static List<PortConfig> ReadPorts(JsonElement ports) => !Has(ports) ? [] :
    [
        .. ports.EnumerateArray().Select(port => new PortConfig
        {
            Protocol = Text(port, "Protocol") ?? "",
            TargetPort = (int)(Number(port, "TargetPort") ?? 0),
            PublishedPort = (int)(Number(port, "PublishedPort") ?? 0),
            PublishMode = Text(port, "PublishMode") ?? "",
            HostIp = Text(port, "HostIp"),
        }),
    ];

    private static UpdateStatus? ReadUpdate(string? state) =>
        Enum.TryParse<UpdateState>(state?.Replace("_", "", StringComparison.Ordinal), ignoreCase: true, out var read)
            ? new() { State = read }
            : null;

    /// <summary>An absent member of an absent parent is absent too.</summary>
    private static JsonElement Member(JsonElement parent, string name) =>
        Has(parent) && parent.TryGetProperty(name, out var member) ? member : default;

    private static bool Has(JsonElement value) => value.ValueKind is not (JsonValueKind.Undefined or JsonValueKind.Null);

    private static string? Text(JsonElement parent, string name) => Member(parent, name) is var text && Has(text) ? text.GetString() : null;

    private static ulong? Number(JsonElement parent, string name) =>
        Member(parent, name) is var number && Has(number) ? number.GetUInt64() : null;
}
