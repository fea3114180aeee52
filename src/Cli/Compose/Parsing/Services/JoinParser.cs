using Orchestrator.Shared.Compose;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>Parses the values of <c>network_mode</c>, <c>pid</c> and <c>ipc</c> that name another service or container.</summary>
internal static class JoinParser
{
    private static readonly string[] Keys = ["network_mode", "pid", "ipc"];

    internal static List<ComposeJoin> Read(MapReader body) => [.. Keys.Select(key => Find(body, key)).OfType<ComposeJoin>()];

    internal static ComposeJoin? Find(MapReader body, string key)
    {
        if (!Keys.Contains(key, StringComparer.Ordinal) || body.Take(key) is not ScalarNode mode)
            return null;
        return mode.Text.Split(':', 2) is [("service" or "container") and var kind, var name]
            ? new(key, mode.At, name, NamesContainer: kind == "container")
            : null;
    }
}
