using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>Parses a service's placement: the keys <c>platform</c> and <c>deploy.placement</c>.</summary>
internal static class PlacementParser
{
    internal static Placement? Read(MapReader body, MapReader? deploy)
    {
        var placement = deploy?.Map("placement") is { } map ? Read(map, body.Subject) : null;
        return Platform(body) is { } platform ? (placement ?? new Placement()) with { Platforms = [platform] } : placement;
    }

    private static Placement Read(MapReader map, string service)
    {
        foreach (var constraint in map.Items("constraints").OfType<ScalarNode>())
        {
            if (!constraint.Text.Contains("==", StringComparison.Ordinal) && !constraint.Text.Contains("!=", StringComparison.Ordinal))
                map.Problems.Add(constraint.At, $"{map.Subject}.constraints: '{constraint.Text}' is neither KEY==VALUE nor KEY!=VALUE");
        }
        var preferences = new List<PlacementPreference>();
        foreach (var item in map.Items("preferences"))
        {
            if (item is not MappingNode preference)
            {
                map.Wrong(item, "preferences", "a list of 'spread: KEY'");
                continue;
            }
            var reader = map.Nested(preference, "preferences");
            if (reader.Text("spread") is { } key)
            {
                var spread = new SpreadOver { SpreadDescriptor = key };
                preferences.Add(new PlacementPreference { Spread = spread });
                if (spread.Warning() is { } warning)
                    map.Problems.Warn($"{service}: {warning}");
            }
            reader.Close();
        }
        var placement = new Placement
        {
            Constraints = map.Texts("constraints"),
            Preferences = preferences,
            MaxReplicas = map.Count("max_replicas_per_node") ?? 0,
        };
        map.Close();
        return placement;
    }

    /// <summary>
    /// <c>OS[/ARCHITECTURE[/VARIANT]]</c>. Nodes do not report variants, so the only one accepted is v8 of arm64, which has no other.
    /// </summary>
    private static Platform? Platform(MapReader body)
    {
        if (body.Text("platform") is not { } text)
            return null;
        switch (text.Split('/'))
        {
            case [{ Length: > 0 } os]:
                return new Platform { Os = os };
            case [{ Length: > 0 } os, { Length: > 0 } architecture, .. var variant] when variant is []
                || (architecture == "arm64" && variant is ["v8"]):
                return new Platform { Os = os, Architecture = architecture };
            default:
                body.Problems.Add(
                    body.Take("platform")!.At, $"{body.Subject}.platform is '{text}', which is not OS/ARCHITECTURE, such as linux/amd64");
                return null;
        }
    }
}
