using System.Globalization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Progress;

/// <summary>Words the state of a deploy: its steps, and after a failure the versions that run and the safe way back.</summary>
internal static class DeployOutcomePlan
{
    internal static string StatusCommand(string stack) => $"orch stack ps {ShellQuoting.Quote(stack)}";

    internal static string Heading(DeployStep step) => step.State switch
    {
        DeployState.Preparing => $"Preparing {DeployText.Names(step)} for the migration",
        DeployState.Migrating => $"Running migration {DeployText.Names(step)}",
        DeployState.RollingBack => $"Rolling back {DeployText.Names(step)}",
        _ => $"Updating {DeployText.Names(step)}",
    };

    /// <summary>The lines about a stack's newest deploy below a table; none if that deploy has succeeded.</summary>
    internal static IReadOnlyList<string> Summarize(string stack, DeployStatus deploy) => deploy switch
    {
        { HasSucceeded: true } => [],
        { HasEnded: false } =>
            [$"In progress: {DeployText.Describe(deploy)}{(deploy.AwaitsOperator ? ", which is waiting to be promoted or resumed" : "")}"],
        _ => [.. deploy.Steps.Select(step => step.Failure?.Message).OfType<string>(), .. Describe(stack, deploy)],
    };

    /// <summary>The last lines about a deploy that has ended without success.</summary>
    internal static IReadOnlyList<string> Describe(string stack, DeployStatus deploy)
    {
        var previous = string.Create(CultureInfo.InvariantCulture, $"version {deploy.PreviousVersion}");
        return deploy switch
        {
            { State: DeployState.RolledBack, KeptWriters: [_, ..] kept } =>
            [
                $"The deploy of {stack} has failed, and its services were rolled back to {previous}, except {string.Join(", ", kept)}.",
                $"A working service that has written to its volume keeps the new version: {previous} may not read the data.",
                $"To roll it back too: orch stack rollback {ShellQuoting.Quote(stack)} --to {deploy.PreviousVersion}",
            ],
            { State: DeployState.RolledBack } => [$"The deploy of {stack} has failed, and all services were rolled back to {previous}."],
            { Step.State: DeployState.RollingBack } => [$"The rollback of {stack} has failed. See: {StatusCommand(stack)}"],
            { Step.IsEarly: true } => [.. DescribeEarlyFailure(stack, deploy), .. DescribeRepair(deploy)],
            _ when DescribeVersions(stack, deploy) is [_, ..] lines => lines,
            _ => [$"The deploy of {stack} has failed. See: {StatusCommand(stack)}", .. SuggestRollback(stack, deploy)],
        };
    }

    /// <summary>Empty unless the deploy has failed after it had changed several services of an earlier version.</summary>
    internal static IReadOnlyList<string> DescribeVersions(string stack, DeployStatus deploy)
    {
        var services = deploy.Step.Services.Where(service => service.Running is not null).ToList();
        if (services.Count < 2 || deploy.PreviousVersion is not { } previous)
            return [];
        var width = services.Max(service => service.Name.Length);
        var to = previous == deploy.Version - 1 ? "" : string.Create(CultureInfo.InvariantCulture, $" --to {previous}");
        return
        [
            string.Create(CultureInfo.InvariantCulture, $"The deploy of {stack} from version {previous} to {deploy.Version} has failed:"),
            .. services.Select(service => $"  {service.Name.PadRight(width)}  {Versions(service.Running!, deploy)}"),
            $"To roll back all services: orch stack rollback {ShellQuoting.Quote(stack)}{to}",
        ];
    }

    /// <summary>A migration may have failed because it needs a new service that nothing has started for it.</summary>
    /// <param name="created">The services that the deploy was to create.</param>
    internal static IReadOnlyList<string> DescribeUnstarted(DeployStatus deploy, IEnumerable<string> created)
    {
        if (deploy.Steps.All(step => step is not { State: DeployState.Migrating, Failure.IsTakenOver: false }))
            return [];
        var early = deploy.Steps.Where(step => step.IsEarly).SelectMany(step => step.Services).Select(service => service.Name);
        return string.Join(", ", created.Except(early, StringComparer.Ordinal)) is { Length: > 0 } names
            ? [$"The migration ran before {names} had started. If it needs one of them, add that service to the migration's depends_on."]
            : [];
    }

    private static List<string> DescribeEarlyFailure(string stack, DeployStatus deploy)
    {
        var prepared = deploy.Steps.Where(step => step is { State: DeployState.Preparing, StartedAt: not null })
            .SelectMany(step => step.Services).Where(service => !service.IsUnchanged).ToList();
        var except = prepared.Count > 0 ? $" except {Names(prepared)}" : "";
        var failed = $"The deploy of {stack} has failed while {DeployText.Word(deploy.Step.State)}.";
        if (deploy.PreviousVersion is not { } previous)
            return [$"{failed} No service was started{except}."];
        var off = deploy.Steps[^1].Services.Where(service => service.Running is not null).ToList();
        var isFailedMigration = deploy.Step is { State: DeployState.Migrating, Failure.IsTakenOver: false };
        if (isFailedMigration && prepared.Count + off.Count == 0)
            return [string.Create(CultureInfo.InvariantCulture, $"{failed} No service was changed: version {previous} is still running.")];
        List<string> lines = [$"{failed} No service was changed{except}."];
        lines.AddRange(off.Select(service => service.Running is { New: 0, Previous: 0, Other: 0 }
            ? $"{service.Name} is DOWN."
            : string.Create(CultureInfo.InvariantCulture, $"{service.Name} is set to a later version than {previous}.")));
        if (prepared.Count > 0 || off.Exists(service => service.Running!.HasNewSpec))
            lines.AddRange(SuggestRollback(stack, deploy));
        return lines;

        static string Names(List<DeployedService> services) => string.Join(", ", services.Select(service => service.Name));
    }

    /// <summary>The result of a deploy that was taken over is that of the later one.</summary>
    private static IEnumerable<string> SuggestRollback(string stack, DeployStatus deploy) =>
        deploy is { PreviousVersion: not null, Failure.IsTakenOver: false }
            ? [$"To roll back: orch stack rollback {ShellQuoting.Quote(stack)}"]
            : [];

    /// <summary>A console of the failed migration has its files, which the tools for a repair of the schema's state need.</summary>
    private static IEnumerable<string> DescribeRepair(DeployStatus deploy) =>
        deploy is { Step.State: DeployState.Migrating, Failure.Service: { } name } && deploy.Step.Services.Any(job => job.Name == name)
            ? [$"Deploy again to retry, or open a shell to debug the migration: orch service run -it {ShellQuoting.Quote(name)} -- sh"]
            : [];

    private static string Versions(RunningVersions running, DeployStatus deploy)
    {
        var (newer, older) =
            (FormattableString.Invariant($"version {deploy.Version}"), FormattableString.Invariant($"version {deploy.PreviousVersion}"));
        var parts = new[] { Part(running.New, newer), Part(running.Previous, older), Part(running.Other, "an intermediate version") };
        return string.Join(" and ", parts.OfType<string>()) is { Length: > 0 } text
            ? $"runs {text}{(running is { HasNewSpec: false, New: > 0 } ? ", and is being rolled back" : "")}"
            : $"{(running.IsJob ? "is a job with" : "is not serving, and is set to")} {(running.HasNewSpec ? newer : older)}";

        static string? Part(int tasks, string version) =>
            tasks == 0 ? null : FormattableString.Invariant($"{version} ({tasks} task{(tasks == 1 ? "" : "s")})");
    }
}
