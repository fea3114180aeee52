using Orchestrator.Shared.Compose;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>Selects services by their profiles, which <c>--profile</c> enables, or else <c>COMPOSE_PROFILES</c>.</summary>
internal sealed class ProfileFilter(ParserContext context)
{
    /// <summary>An empty or unset variable names the empty profile.</summary>
    private HashSet<string> Enabled => field ??= context.Inputs.Profiles is [_, ..] given
        ? [.. given]
        : [.. (context.Variable("COMPOSE_PROFILES") ?? "").Split(',', StringSplitOptions.TrimEntries)];

    internal bool IsEnabled(MapReader service)
    {
        var profiles = service.TextsOrEmpty("profiles");
        return profiles.Count == 0 || Enabled.Contains("*") || profiles.Any(Enabled.Contains);
    }

    /// <summary>The keys of the secrets or configs that only disabled services use.</summary>
    internal HashSet<string> ListUnneeded(MapReader top, string section)
    {
        if (top.Map("services") is not { } services)
            return [];
        var uses = (
            from entry in services.ListNamed()
            where entry.Value is MappingNode
            let isEnabled = IsEnabled(services.Nested((MappingNode)entry.Value, entry.Key))
            from key in ListSources(entry.Value, section).Concat(ListSources(Find(entry.Value, "build"), section))
            select (isEnabled, key)).ToLookup(use => use.isEnabled, use => use.key);
        return [.. uses[false].Except(uses[true], StringComparer.Ordinal)];
    }

    private static IEnumerable<string> ListSources(ComposeNode? owner, string section) =>
        ((Find(owner, section) as SequenceNode)?.Items ?? [])
            .Select(item => Find(item, "source") ?? item).OfType<ScalarNode>().Select(source => source.Text);

    private static ComposeNode? Find(ComposeNode? node, string key) => (node as MappingNode)?.Find(key)?.Value;
}
