using System.Globalization;

namespace Orchestrator.Shared.Model.Formats;

/// <summary>The words for a deploy that managers and clients share.</summary>
public static class DeployText
{
    public static string Word(DeployState state) => state.ToWireName().Replace('_', ' ');

    public static string Names(DeployStep step) => step.Services.Count <= 3
        ? string.Join(", ", step.Services.Select(service => service.Name))
        : FormattableString.Invariant($"{step.Services[0].Name}, {step.Services[1].Name} and {step.Services.Count - 2} more");

    public static string DescribeFailedMigration(Service migration) => $"{migration.Spec.Name} has the version whose deploy has failed.";

    /// <summary>The way to end the deploy's migration; null if the deploy is at another step.</summary>
    public static string? CancelAdvice(DeployStatus deploy) => deploy is { State: DeployState.Migrating, Step.Services: [_, ..] running }
        ? $"to end the migration, run {string.Join(" or ", running.Select(job => $"\"orch service run --cancel {job.Name}\""))}"
        : null;

    /// <summary>
    /// Names a deploy and its state: <c>the deploy by alice of 2026-01-01 12:00:00 UTC (migrating: shop_migrate)</c>.
    /// </summary>
    public static string Describe(DeployStatus deploy) =>
        $"the {(deploy.IsRollback ? "rollback" : "deploy")}{(deploy.By is { } by ? $" by {by}" : "")} "
        + $"of {deploy.StartedAt.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture)} UTC "
        + $"({Word(deploy.State)}{(deploy.Step.Services.Count > 0 ? ": " : "")}{Names(deploy.Step)})";
}
