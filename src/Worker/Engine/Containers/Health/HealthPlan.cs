using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Health;

/// <summary>Decides how a probe changes a container's health, and when the next probe is due (moby, <c>daemon/health.go</c>).</summary>
internal static class HealthPlan
{
    private const int MaxProbes = 5;

    /// <summary>The health of a container that has just started. The probes of its last run stay visible.</summary>
    internal static ContainerHealth Begin(ContainerHealth? before) => new() { Status = HealthStatus.Starting, Log = before?.Log ?? [] };

    internal static ContainerHealth After(HealthCheck check, ContainerHealth before, HealthProbe probe, DateTimeOffset startedAt)
    {
        IReadOnlyList<HealthProbe> log = [.. before.Log.TakeLast(MaxProbes - 1), probe];
        if (probe.ExitCode == 0)
            return new() { Status = HealthStatus.Healthy, FailingStreak = 0, Log = log };

        // Failures in the start period do not count until the container has been healthy once.
        if (before.Status == HealthStatus.Starting && probe.Start - startedAt < check.StartPeriod)
            return before with { Log = log };
        var streak = before.FailingStreak + 1;
        return new() { Status = streak >= check.Retries ? HealthStatus.Unhealthy : before.Status, FailingStreak = streak, Log = log };
    }

    /// <summary>
    /// The time from the container's start, or from the end of a probe, to the next probe. A start interval longer than the start
    /// period does not put off the probe that is due one interval after that period.
    /// </summary>
    internal static TimeSpan NextProbeDelay(HealthCheck check, ContainerHealth health, DateTimeOffset startedAt, DateTimeOffset now)
    {
        var left = check.StartPeriod - (now - startedAt);
        if (health.Status != HealthStatus.Starting || left <= TimeSpan.Zero)
            return check.Interval;
        var ordinary = left + check.Interval;
        return check.StartInterval < ordinary ? check.StartInterval : ordinary;
    }

    /// <summary>
    /// Whether a probe may have failed only because the container was frozen for one of its volumes. A short freeze does not excuse a long
    /// probe, or a program that hangs would never count as unhealthy.
    /// </summary>
    internal static bool IsVoid(HealthProbe probe, TimeSpan frozen) =>
        probe.ExitCode != 0 && frozen > TimeSpan.Zero && frozen >= (probe.End - probe.Start) / 10;

    /// <summary>The suffix that <c>docker ps</c> adds to a running container's status.</summary>
    internal static string Suffix(ContainerHealth? health) => health?.Status switch
    {
        null => "",
        HealthStatus.Starting => " (health: starting)",
        { } status => $" ({status.ToWireName()})",
    };

    /// <summary>The output of the newest probe in one line; null when the probe succeeded.</summary>
    internal static string? FailureOutput(ContainerHealth health) =>
        health.Log.Count == 0 ? null : FailureOutput(health.Log[^1], "the health check");

    /// <param name="check">The subject of the sentences that stand for an output.</param>
    internal static string? FailureOutput(HealthProbe probe, string check)
    {
        if (probe.ExitCode == 0)
            return null;
        var printed = string.Join(' ', probe.Output.Split(['\n', '\r', '\t', ' '], StringSplitOptions.RemoveEmptyEntries));
        if (printed.StartsWith("OCI runtime exec failed", StringComparison.Ordinal)
            && (printed.Contains("not found in $PATH", StringComparison.Ordinal) || printed.Contains("\": stat ", StringComparison.Ordinal))
            && printed.Split('"') is [var before, var program, ..] && before.EndsWith("exec: ", StringComparison.Ordinal))
            printed = $"{check} needs {program}, which is not in the image";
        if (printed.Length > MaxFailureOutputLength)
            printed = printed[..MaxFailureOutputLength] + "…";
        return printed.Length > 0 ? printed : $"{check} exited with {probe.ExitCode} and printed nothing";
    }

    private const int MaxFailureOutputLength = 500;
}
