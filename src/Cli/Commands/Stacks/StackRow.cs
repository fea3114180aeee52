using Orchestrator.Cli.Commands.Problems;
using Orchestrator.Cli.Commands.Services;
using Orchestrator.Cli.Commands.Top;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>A row of <c>stack ls</c>. Scripts get Docker's two columns, and a terminal also gets the stack's state.</summary>
/// <param name="Problems">Those that need a repair, causes first.</param>
internal sealed record StackRow(string Name, IReadOnlyList<Service> Services, IReadOnlyList<ClusterProblem> Problems)
{
    /// <summary>The state of the stack's newest deploy.</summary>
    internal DeployState? Deploy { get; init; }

    /// <summary>Null unless the stack is a preview.</summary>
    internal StackSummary? Preview { get; init; }

    private (string Word, Severity Severity) ShownState => this switch
    {
        { Preview.Removal: not null } => ("removing", Severity.Faint),
        { Services.Count: 0 } => ("removed", Severity.Faint),
        _ => State,
    };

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
        ListRows(services.ToLookup(s => s.Spec.Labels[StackSpec.NamespaceLabel], StringComparer.Ordinal), problems, stacks);

    /// <summary>Adds the column of the previews' deadlines for a terminal.</summary>
    internal static Listing<StackRow> WithExpiry(DateTimeOffset now) => Listing with
    {
        Terminal = Listing.Terminal with
        {
            Extra = [.. Listing.Terminal.Extra.Take(2), new("Expires", "EXPIRES", s => s.Expiry(now)), .. Listing.Terminal.Extra.Skip(2)],
        },
    };

    internal static Listing<StackRow> Listing { get; } = new(
        [new("Name", "NAME", s => s.Name), new("Services", "SERVICES", s => $"{s.Services.Count}")], ["Name", "Services"])
    {
        Terminal = new()
        {
            Extra =
            [
                new("Tasks", "TASKS", s => OverviewPlan.CountTasks(s.Services)),
                new("State", "STATE", s => s.ShownState.Word) { Severity = s => s.ShownState.Severity },
                new("Ports", "PORTS", s => CellFormat.IngressPorts(s.Services.SelectMany(service => service.Endpoint.Ports))),
                new("Problem", "PROBLEM", s => s.Problem()),
            ],
            Optional = ["Ports"],
        },
    };

    /// <summary>A preview has a row until its data is gone.</summary>
    private static IEnumerable<StackRow> ListRows(
        ILookup<string, Service> services, IReadOnlyList<ClusterProblem> problems, IReadOnlyList<StackSummary> stacks) =>
        services.Select(stack => stack.Key).Union(stacks.Where(stack => stack.ExpireAfter is not null).Select(stack => stack.Name))
            .Order(StringComparer.Ordinal)
            .Select(name => new StackRow(name, [.. services[name]], [.. problems.Where(problem => problem.Stack == name)])
            {
                Deploy = stacks.FirstOrDefault(summary => summary.Name == name)?.DeployState,
                Preview = stacks.FirstOrDefault(summary => summary.Name == name && summary.ExpireAfter is not null),
            });

    private string Expiry(DateTimeOffset now) => Preview switch
    {
        null or { Removal: not null } => "",
        { ExpiresAt: { } end } => end > now ? $"in {HumanDuration.Format(end - now).ToLowerInvariant()}" : "now",
        _ => "suspended",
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
