using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>Parses the key <c>healthcheck</c>, and <c>x-orch.readiness</c>, which has the same keys.</summary>
internal static class HealthCheckParser
{
    internal static HealthConfig? Read(MapReader body)
    {
        if (body.Map("healthcheck") is not { } map)
            return null;
        var disable = map.Flag("disable") ?? false;
        var check = Settings(map);
        if (disable)
            return new HealthConfig { Test = ["NONE"] };
        if (map.IsRefused("test"))
            return null;
        foreach (var problem in HealthValidation.Check(check, ""))
            map.Problems.Add(map.At, $"{map.Subject}: {problem.Message}");
        return check;
    }

    /// <summary>Null if it is disabled, as an override file may do. The checks of the service's spec report its other mistakes.</summary>
    internal static HealthConfig? ReadReadiness(MapReader extension)
    {
        if (extension.Map("readiness") is not { } map)
            return null;
        var disable = map.Flag("disable") ?? false;
        var check = Settings(map);
        return disable || check.Test is ["NONE", ..] || map.IsRefused("test") ? null : check;
    }

    private static HealthConfig Settings(MapReader map)
    {
        var check = new HealthConfig
        {
            Test = Test(map),
            Interval = map.Duration("interval") ?? TimeSpan.Zero,
            Timeout = map.Duration("timeout") ?? TimeSpan.Zero,
            StartPeriod = map.Duration("start_period") ?? TimeSpan.Zero,
            StartInterval = map.Duration("start_interval") ?? TimeSpan.Zero,
            Retries = (int)Math.Min(map.Count("retries") ?? 0, int.MaxValue),
        };
        map.Close();
        return check;
    }

    /// <summary>A test that is written as one string runs in a shell.</summary>
    private static IReadOnlyList<string> Test(MapReader map)
    {
        if (map.Take("test") is ScalarNode text)
            return ["CMD-SHELL", text.Text];
        var words = map.Words("test") ?? [];
        if (words is not ["CMD-SHELL", var script, _, ..])
            return words;

        // Docker passes the further words to the shell, which makes them the script's $0, $1 and so on.
        map.Problems.Warn($"{map.LocationOf("test")}: {map.Subject}.test: the shell runs only '{script}'; use CMD for a list of arguments");
        return ["CMD", "/bin/sh", "-c", .. words.Skip(1)];
    }
}
