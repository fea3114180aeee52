using Orchestrator.Cli.Commands.Problems;
using Orchestrator.Cli.Commands.Services;
using Orchestrator.Cli.Commands.Top;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>A row of <c>stack ls</c>. Scripts get Docker's two columns, and a terminal also gets the stack's state.</summary>
/// <param name="Problems">Those that need a person, causes first.</param>
internal sealed record StackRow(string Name, IReadOnlyList<Service> Services, IReadOnlyList<ClusterProblem> Problems)
{
    /// <summary>The state of the stack's newest deploy.</summary>
    internal DeployState? Deploy { get; init; }

    private (string Word, Severity Severity) State =>
        Problems.Any(p => !IsOfOldChange(p) && p.Type != ProblemTypes.AutoscalingBlocked) ? ("failing", Severity.Bad)
        : Deploy is (DeployState.Preparing or DeployState.Migrating or DeployState.RollingBack) and var step
            ? (DeployText.Word(step), Severity.Busy)
        : Services.Any(s => s.UpdateStatus is { IsInProgress: true }) ? ("updating", Severity.Busy)
        : Services.Any(s => ServiceRow.SeverityOf(s) is Severity.Busy or Severity.Bad) ? ("starting", Severity.Busy)
        : Problems.Any(IsOfOldChange) ? (Deploy == DeployState.Failed ? "deploy failed" : "rolled back", Severity.Busy)
        : Services.Any(s => s.ServiceStatus is { RunningTasks: > 0 }) ? ("running", Severity.Good)
        : Services.Any(s => s.ServiceStatus is { CompletedTasks: > 0 }) && !Services.Any(s => s.IsStopped) ? ("completed", Severity.Good)
        : ("stopped", Severity.Faint);

    internal static IEnumerable<StackRow> From(
        IEnumerable<Service> services, IReadOnlyList<ClusterProblem> problems, IReadOnlyList<StackSummary> stacks) =>
        services.GroupBy(s => s.Spec.Labels[StackSpec.NamespaceLabel], StringComparer.Ordinal)
            .OrderBy(stack => stack.Key, StringComparer.Ordinal)
            .Select(stack => new StackRow(stack.Key, [.. stack], [.. problems.Where(problem => problem.Stack == stack.Key)])
            {
                Deploy = stacks.FirstOrDefault(summary => summary.Name == stack.Key)?.DeployState,
            });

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

    /// <summary>The change has failed, and the old version runs on.</summary>
    private static bool IsOfOldChange(ClusterProblem problem) =>
        problem.Type == ProblemTypes.UpdateRolledBack || problem.Type == ProblemTypes.DeployFailed;

    private string Problem() => Problems.Where(p => p.Type != ProblemTypes.UpdateRolledBack).ToList() switch
    {
        [] => "",
        [var only] => $"{ProblemText.Name(only)}: {only.Message}",
        var all => $"{ProblemText.Name(all[0])}: {all[0].Message}; and {all.Count - 1} more: orch problems",
    };
}
