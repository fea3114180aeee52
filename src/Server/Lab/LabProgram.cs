using System.Collections.Immutable;
using Orchestrator.Cli.Commands;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Server.Lab;

/// <summary>The command line and the environment for running this binary inside a host.</summary>
internal static class LabProgram
{
    /// <summary>These variables would connect orch and docker in a host to a daemon outside it.</summary>
    private static readonly string[] Addresses = ["ORCH_HOST", "DOCKER_HOST", "DOCKER_CONTEXT", "DOCKER_TLS_VERIFY", "DOCKER_CERT_PATH"];

    /// <summary>The words that start this binary.</summary>
    internal static string[] Self()
    {
        var self = System.Environment.ProcessPath ?? throw new CommandException("the path of the running program is unknown");
        return Path.GetFileNameWithoutExtension(self) == "dotnet" ? [self, Path.Combine(AppContext.BaseDirectory, "orch.dll")] : [self];
    }

    /// <summary>
    /// The caller's variables, with <c>orch</c> on the path. None of them names a daemon, so clients use the host's own by default.
    /// </summary>
    internal static ImmutableArray<string> Environment(IReadOnlyDictionary<string, string> callers, int? speed)
    {
        var path = callers.GetValueOrDefault("PATH") is { Length: > 0 } given ? given : SearchPath.Default;
        string[] own = speed is null ? [] : [$"{LongWaits.SpeedVariable}={speed}"];
        return
        [
            .. callers.Where(v => v.Key is not ("PATH" or LongWaits.SpeedVariable) && !Addresses.Contains(v.Key))
                .OrderBy(v => v.Key, StringComparer.Ordinal).Select(v => $"{v.Key}={v.Value}"),
            .. own,
            $"PATH={Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory)}:{path}",
        ];
    }
}
