using System.Globalization;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Cli.Commands.Problems;

/// <summary>Renders the problems that a manager has found, for tables and lists.</summary>
internal static class ProblemText
{
    /// <summary>The node, volume, route or service; or the service's one task that fails.</summary>
    internal static string Name(ClusterProblem problem) => problem switch
    {
        _ when problem.Argument("title") is { } title => title,
        { Kind: ProblemSubject.Volume or ProblemSubject.StackKind } => $"{problem.Kind} {problem.Subject}",
        { Kind: ProblemSubject.Route } => problem.Subject + problem.Argument("path"),
        { Tasks.Count: > 1 } =>
            $"{problem.Subject} ({problem.Tasks.Count}{(problem.Tasks.Count < ServiceProblemPlan.MaxSlots ? "" : "+")} tasks)",
        _ when problem.Argument("slot") is { } slot && slot.All(char.IsAsciiDigit) => $"{problem.Subject}.{slot}",
        _ => problem.Subject,
    };

    /// <summary>The cause, and what the cluster does next.</summary>
    /// <param name="screen">Null: a script reads it, so errors keep Docker's words, and times stay exact.</param>
    internal static string Cause(ClusterProblem problem, DateTimeOffset now, Screen? screen)
    {
        var next = DateTimeOffset.TryParse(problem.Argument("nextAttempt"), CultureInfo.InvariantCulture, out var time)
            ? time - now
            : default;
        var text = string.Concat(
            problem.Message,
            problem.Argument("times") is { } times and not ("0" or "1") ? $" ({times} times)" : "",
            next > TimeSpan.Zero ? $"; next attempt in {HumanDuration.Format(next).ToLowerInvariant()}" : "",
            problem.Argument("givenUp") is { } why ? $"; not tried again: {why}" : "");
        return screen is null ? text : TimeText.Round(ErrorText.Simplify(text), TimeZoneInfo.Local, now);
    }

    /// <summary>For a row that has only the problem's <see cref="Name"/> beside it.</summary>
    internal static string Cell(ClusterProblem problem, DateTimeOffset now, Screen? screen) => DisplayText.Clean(
        problem.Kind == ProblemSubject.Node && problem.Argument("error") is not null ? $"{problem.Code}: {Cause(problem, now, screen)}"
        : problem.Tasks.Count > 0 || problem.Kind is ProblemSubject.Node or ProblemSubject.Volume ? Cause(problem, now, screen)
        : $"{problem.Summary}: {Cause(problem, now, screen)}")
        + DisplayText.Clean(string.Concat((problem.Effects ?? []).Select(effect => $"; {effect}")));

    internal static Severity Colour(ClusterProblem problem) =>
        !problem.NeedsPerson ? Severity.Faint : problem.Severity == ProblemSeverity.Critical ? Severity.Bad : Severity.Busy;
}
