using System.Globalization;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>Parses a service's restart policy: the keys <c>restart</c> and <c>deploy.restart_policy</c>.</summary>
internal static class RestartParser
{
    /// <summary>The key <c>restart</c>: <c>no</c>, <c>always</c>, <c>unless-stopped</c> or <c>on-failure[:N]</c>.</summary>
    internal static RestartPolicy? Short(MapReader body)
    {
        switch (body.TextOrNumber("restart"))
        {
            case null:
                return null;
            case "no" or "false":
                return new RestartPolicy { Condition = RestartCondition.None };
            case "always" or "unless-stopped":
                return new RestartPolicy { Condition = RestartCondition.Any };
            case "on-failure":
                return new RestartPolicy { Condition = RestartCondition.OnFailure };
            case var text when text.StartsWith("on-failure:", StringComparison.Ordinal)
                && ulong.TryParse(text[11..], NumberStyles.None, CultureInfo.InvariantCulture, out var attempts):
                return new RestartPolicy { Condition = RestartCondition.OnFailure, MaxAttempts = attempts };
            case var text:
                body.Problems.Add(body.Take("restart")!.At,
                    $"{body.Subject}.restart must be one of no, always, unless-stopped, on-failure, on-failure:N, not '{text}'");
                return null;
        }
    }

    internal static RestartPolicy Long(MapReader map)
    {
        var policy = new RestartPolicy
        {
            Condition = Condition(map) switch
            {
                "none" or "no" => RestartCondition.None,
                "on-failure" => RestartCondition.OnFailure,
                _ => RestartCondition.Any,
            },
            Delay = map.Duration("delay"),
            MaxAttempts = map.Count("max_attempts"),
            Window = map.Duration("window"),
        };
        map.Close();
        return policy;
    }

    /// <summary>Compose also accepts the words of <c>restart</c> here.</summary>
    private static string? Condition(MapReader map) => map.TextOrNumber("condition") is "no" or "always" or "unless-stopped"
        ? map.TextOrNumber("condition")
        : map.OneOf("condition", "none", "on-failure", "any");
}
