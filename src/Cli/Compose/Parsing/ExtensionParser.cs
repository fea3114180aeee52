using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>
/// Parses <c>x-orch</c>, the key under which a file has the settings that Compose lacks. Other tools ignore it, like every key that begins
/// with <c>x-</c>. Here an unknown key below it is an error, as anywhere else.
/// </summary>
internal static class ExtensionParser
{
    internal const string Key = "x-orch";

    /// <returns>The service with everything that the key sets.</returns>
    internal static ComposeService ReadService(MapReader body, ComposeService service)
    {
        if (body.Map(Key) is not { } map)
            return service;
        service = service with { Canary = map.Map("canary") is { } canary ? Canary(canary) : null };
        map.Close();
        return service;
    }

    private static CanaryConfig Canary(MapReader map)
    {
        var canary = new CanaryConfig { Replicas = map.Count("replicas") ?? 1, For = map.Duration("for") ?? TimeSpan.Zero };
        if (canary.Replicas == 0)
            map.Problems.Add(map.Take("replicas")!.At, $"{map.Subject}.replicas must be at least 1: without a canary, leave the key out");
        map.Close();
        return canary;
    }
}
