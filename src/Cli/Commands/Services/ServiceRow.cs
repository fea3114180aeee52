using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Cli.Commands.Services;

/// <summary>The table of <c>service ls</c> and <c>stack services</c>.</summary>
internal static class ServiceRow
{
    internal static Listing<Service> Listing(bool noTrunc) => new(
        [
            new("ID", "ID", s => CellFormat.Id(s.Id.Value, noTrunc)),
            new("Name", "NAME", s => s.Spec.Name),
            new("Mode", "MODE", s => Mode(s.Spec.Mode)),
            new("Replicas", "REPLICAS", Replicas) { OnTerminal = ReplicasInWords, Severity = SeverityOf },
            new("Image", "IMAGE", s => CellFormat.Image(s.Spec.TaskTemplate.ContainerSpec?.Image ?? "", noTrunc)),
            new("Ports", "PORTS", s => CellFormat.IngressPorts(s.Endpoint.Ports)),
            new("Labels", "LABELS", s => CellFormat.Labels(s.Spec.Labels)),
        ],
        ["ID", "Name", "Mode", "Replicas", "Image", "Ports"])
    {
        Terminal = new() { Optional = ["ID", "Mode", "Image", "Ports"] },
    };

    internal static Severity SeverityOf(Service service) => (service.ServiceStatus ?? new()) switch
    {
        _ when service.IsStopped => Severity.Faint,
        _ when service.UpdateStatus is { IsPaused: true } && !service.UpdatesPaused => Severity.Bad,
        _ when service.ScheduleStatus is { Problem: not null } or { Running: null, LastResult.HasFailed: true } => Severity.Bad,
        _ when service.ScheduleStatus is { Running: null } runs => runs.IsPaused ? Severity.Faint : Severity.Good,
        var status when service.Spec.Mode.IsJob => status.CompletedTasks >= Completions(service) ? Severity.Good : Severity.Busy,
        { DesiredTasks: 0, RunningTasks: 0, CompletedTasks: 0 } => Severity.Faint,
        { DesiredTasks: > 0, RunningTasks: 0 } => Severity.Bad,
        var status => status.RunningTasks < status.DesiredTasks || service.UpdateStatus is { IsInProgress: true }
            ? Severity.Busy
            : Severity.Good,
    };

    /// <summary>A service whose tasks have all completed is <c>1/1 completed</c> on a terminal, as in its deploy.</summary>
    internal static string ReplicasInWords(Service service) => service.ScheduleStatus switch
    {
        _ when service is { IsStopped: true, ServiceStatus.RunningTasks: 0 } => "stopped",
        { Running: null, Problem: not null } => "schedule stopped",
        { Running: null, IsPaused: true } => "schedule paused",
        { Running: null, LastResult: { HasFailed: true } last } => $"last run {ScheduleText.State(last)}",
        { Running: null, Next: not null } => "scheduled",
        _ => TasksInWords(service),
    };

    private static string TasksInWords(Service service) =>
        service.ServiceStatus is { RunningTasks: 0, CompletedTasks: > 0 and var done } status
        && (service.Spec.Mode.IsJob ? done >= Completions(service) : status.DesiredTasks == 0)
            ? $"{done}/{done} completed"
            : Replicas(service) + AutoscaleText.Range(service);

    private static ulong Completions(Service job) =>
        job.Spec.Mode.ReplicatedJob?.TotalCompletions ?? job.ServiceStatus?.DesiredTasks ?? 0;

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
            var total = Completions(service);
            var note = service.ScheduleStatus is { IsPaused: true } ? " (paused)"
                : status is { PreviousRunTasks: > 0 } ? " (waits for its previous run)"
                : "";
            return $"{status?.RunningTasks ?? 0}/{status?.DesiredTasks ?? 0} ({status?.CompletedTasks ?? 0}/{total} completed){note}";
        }

        var done = status?.CompletedTasks is > 0 and var d ? $" ({d} completed)" : "";
        var notReady = status?.NotReadyTasks is > 0 and var n ? $" ({n} not ready)" : "";
        var desired = status?.DesiredTasks ?? ReplicaCount.For(service);
        return $"{status?.RunningTasks ?? 0}/{desired}{notReady}{done}{maxPerNode}";
    }
}
