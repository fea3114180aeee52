using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Services;

/// <summary>The table of <c>service ls</c> and <c>stack services</c>.</summary>
internal static class ServiceRow
{
    internal static Listing<Service> Listing(bool noTrunc) => new(
        [
            new("ID", "ID", s => CellFormat.Id(s.Id.Value, noTrunc)),
            new("Name", "NAME", s => s.Spec.Name),
            new("Mode", "MODE", s => Mode(s.Spec.Mode)),
            new("Replicas", "REPLICAS", Replicas),
            new("Image", "IMAGE", s => CellFormat.Image(s.Spec.TaskTemplate.ContainerSpec?.Image ?? "", noTrunc)),
            new("Ports", "PORTS", s => CellFormat.IngressPorts(s.Endpoint.Ports)),
            new("Labels", "LABELS", s => CellFormat.Labels(s.Spec.Labels)),
        ],
        ["ID", "Name", "Mode", "Replicas", "Image", "Ports"]);

    private static string Mode(ServiceMode mode) => mode switch
    {
        { Global: not null } => "global",
        { GlobalJob: not null } => "global job",
        { ReplicatedJob: not null } => "replicated job",
        _ => "replicated",
    };

    internal static string Replicas(Service service)
    {
        var maxPerNode = service.Spec.TaskTemplate.Placement?.MaxReplicas is > 0 and var m ? $" (max {m} per node)" : "";
        var status = service.ServiceStatus;
        if (service.Spec.Mode.IsJob)
        {
            var total = service.Spec.Mode.ReplicatedJob?.TotalCompletions ?? status?.DesiredTasks ?? 0;
            return $"{status?.RunningTasks ?? 0}/{status?.DesiredTasks ?? 0} ({status?.CompletedTasks ?? 0}/{total} completed)";
        }

        var done = status?.CompletedTasks is > 0 and var d ? $" ({d} completed)" : "";
        var notReady = status?.NotReadyTasks is > 0 and var n ? $" ({n} not ready)" : "";
        var desired = status?.DesiredTasks ?? service.Spec.Mode.Replicated?.Replicas ?? 1;
        return $"{status?.RunningTasks ?? 0}/{desired}{notReady}{done}{maxPerNode}";
    }
}
