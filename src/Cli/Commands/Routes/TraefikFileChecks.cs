using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Compose;

namespace Orchestrator.Cli.Commands.Routes;

/// <summary>
/// Refuses the mistakes in Traefik's file by which an entry point would lose its middlewares. Options that orch does not read are dropped,
/// and a mistyped one would be too.
/// </summary>
internal static class TraefikFileChecks
{
    private static readonly string[] HttpKeys =
        ["middlewares", "tls", "redirections", "encodeQuerySemicolons", "encodedCharacters", "maxHeaderBytes", "sanitizePath"];

    private static readonly string[] EntryPointKeys =
    [
        "address", "asDefault", "http", "http2", "http3", "udp", "transport", "proxyProtocol", "forwardedHeaders", "reusePort",
        "allowACMEByPass", "observability",
    ];

    internal static void Check(MappingNode root, ProblemList problems)
    {
        foreach (var entryPoint in Entries(root, "the file", problems).Where(entry => Is(entry, "entryPoints"))
            .SelectMany(all => Entries(all.Value, all.Key, problems)))
        {
            var path = $"entryPoints.{entryPoint.Key}";
            foreach (var http in Known(entryPoint.Value, path, EntryPointKeys, problems).Where(entry => Is(entry, "http")))
                Known(http.Value, $"{path}.http", HttpKeys, problems);
        }
    }

    private static bool Is(MappingEntry entry, string key) => entry.Key.Equals(key, StringComparison.OrdinalIgnoreCase);

    /// <summary>A key that is unlike all known ones may be one of a later Traefik.</summary>
    private static List<MappingEntry> Known(ComposeNode node, string path, string[] keys, ProblemList problems)
    {
        var entries = Entries(node, path, problems);
        foreach (var entry in entries.Where(entry => !Array.Exists(keys, key => Is(entry, key))))
        {
            if (problems.Suggest(entry.Key, keys) is { Length: > 0 } suggestion)
                problems.Add(entry.Value.At, $"{path} has no option '{entry.Key}'{suggestion}");
            else
                problems.Warn($"{entry.Value.At}: {path}.{entry.Key} is ignored, because orch does not know it");
        }

        return entries;
    }

    private static List<MappingEntry> Entries(ComposeNode node, string path, ProblemList problems)
    {
        if (node is not (MappingNode or ScalarNode { IsNull: true }))
            problems.Add(node.At, $"{path} must be a mapping, not {node.Kind}");
        return node is MappingNode map ? [.. map.Entries] : [];
    }
}
