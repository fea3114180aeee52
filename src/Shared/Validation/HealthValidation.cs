using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Validation;

/// <summary>Checks a health check of a container or a service (moby, <c>validateHealthCheck</c>).</summary>
public static class HealthValidation
{
    private const string Kinds = "the first element must be CMD, CMD-SHELL or NONE";

    private static readonly TimeSpan MinDuration = TimeSpan.FromMilliseconds(1);

    /// <param name="minimum">The shortest time in messages. Managers store the refusals of services, so those keep their text.</param>
    public static IEnumerable<Problem> Check(HealthConfig? health, string where, string minimum = "one millisecond")
    {
        if (health is null)
            yield break;
        var kind = health.Test.Count > 0 ? health.Test[0] : "";
        if (health.Test.Count > 0 && kind is not ("NONE" or "CMD" or "CMD-SHELL"))
            yield return new(where + ".Test", $"health check '{kind}' is unknown: {Kinds}") { Item = kind };
        else if (kind is "CMD" or "CMD-SHELL" && health.Test.Count == 1)
            yield return new(where + ".Test", $"a health check {kind} needs a command");
        else if (kind is "CMD-SHELL" && health.Test.Count > 2)
            yield return new(where + ".Test", "a health check CMD-SHELL takes one string for the shell; use CMD for a list of arguments");
        foreach (var (name, time) in Times(health))
        {
            if (time != TimeSpan.Zero && time < MinDuration)
                yield return new($"{where}.{name}", $"{name} in Healthcheck cannot be less than {minimum}");
        }

        if (health.Retries < 0)
            yield return new(where + ".Retries", "Retries in Healthcheck cannot be negative");
    }

    private static IEnumerable<(string Name, TimeSpan Time)> Times(HealthConfig health) =>
    [
        ("Interval", health.Interval), ("Timeout", health.Timeout), ("StartPeriod", health.StartPeriod),
        ("StartInterval", health.StartInterval),
    ];
}
