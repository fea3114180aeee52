using Orchestrator.Cli.Commands.Services;
using Orchestrator.Cli.Commands.Top;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>A row of <c>stack ls</c>. Scripts get Docker's two columns, and a terminal also gets the stack's state.</summary>
/// <param name="Failures">Those of its services, the worst first.</param>
internal sealed record StackRow(string Name, IReadOnlyList<Service> Services, IReadOnlyList<ClusterFailure> Failures)
{
    private (string Word, Severity Severity) State =>
        Failures.Any(f => f.Cause is not (FailureCause.Rollback or FailureCause.Autoscaling)) ? ("failing", Severity.Bad)
        : Services.Any(s => s.UpdateStatus is { IsInProgress: true }) ? ("updating", Severity.Busy)
        : Services.Any(s => ServiceRow.SeverityOf(s) is Severity.Busy or Severity.Bad) ? ("starting", Severity.Busy)
        : Failures.Any(f => f.Cause == FailureCause.Rollback) ? ("rolled back", Severity.Busy)
        : Services.Any(s => s.ServiceStatus is { RunningTasks: > 0 }) ? ("running", Severity.Good)
        : Services.Any(s => s.ServiceStatus is { CompletedTasks: > 0 }) ? ("completed", Severity.Good)
        : ("stopped", Severity.Faint);

    internal static IEnumerable<StackRow> From(ClusterSnapshot snapshot, DateTimeOffset now)
    {
        var failures = ClusterFailurePlan.Find(snapshot, now);
        return snapshot.Services.GroupBy(s => s.Spec.Labels[StackSpec.NamespaceLabel], StringComparer.Ordinal)
            .OrderBy(stack => stack.Key, StringComparer.Ordinal)
            .Select(stack => new StackRow(stack.Key, [.. stack], [.. failures.Where(f => stack.Any(s => s.Id.Value == f.OwnerId))]));
    }

    internal static Listing<StackRow> Listing { get; } = new(
        [new("Name", "NAME", s => s.Name), new("Services", "SERVICES", s => $"{s.Services.Count}")], ["Name", "Services"])
    {
        Terminal = new()
        {
            Extra =
            [
                new("Tasks", "TASKS", s => OverviewPlan.CountTasks(s.Services)),
                new("State", "STATE", s => s.State.Word) { Severity = s => s.State.Severity },
                new("Ports", "PORTS", s => CellFormat.IngressPorts(s.Services.SelectMany(service => service.Endpoint.Ports))),
                new("Problem", "PROBLEM", s => s.Problem()),
            ],
            Optional = ["Ports"],
        },
    };

    private string Problem() => Failures.Where(f => f.Cause != FailureCause.Rollback).ToList() switch
    {
        [] => "",
        [var only] => $"{only.Name}: {only.Reason}",
        var all => $"{all[0].Name}: {all[0].Reason}; and {all.Count - 1} more: orch stack ps {Name}",
    };
}
