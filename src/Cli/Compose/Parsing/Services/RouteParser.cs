using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>Parses one item of <c>x-orch.routes</c> into <see cref="RouteOptions"/>, and checks it with the manager's own rules.</summary>
internal static class RouteParser
{
    internal const string Key = "routes";

    internal static IReadOnlyList<ComposeRoute> Read(MapReader extension) =>
        [.. extension.Items(Key).Select(item => Read(extension, item)).OfType<ComposeRoute>()];

    /// <summary>The host, path or TCP port, and conditions of an item as they are written; null if it has no host.</summary>
    internal static string? Address(ComposeNode item) => item switch
    {
        ScalarNode text => string.Concat(RouteOptions.Expand(text.Text).Where(o => o.Key != "tls").Select(o => o.Value)),
        MappingNode map when map.Find("host")?.Value is ScalarNode host && IsTcp(map) =>
            host.Text + (map.Find("published")?.Value is ScalarNode port ? $":{port.Text}" : HttpRoute.OnHttpsPort),
        MappingNode map when map.Find("host")?.Value is ScalarNode host => host.Text + (map.Find("path")?.Value as ScalarNode)?.Text
            + Describe(map.Find("methods")?.Value) + Describe(map.Find("match_headers")?.Value),
        _ => null,
    };

    private static bool IsTcp(MappingNode item) =>
        item.Find("protocol")?.Value is ScalarNode protocol && protocol.Text.Equals("tcp", StringComparison.OrdinalIgnoreCase);

    private static string Describe(ComposeNode? conditions) => conditions switch
    {
        ScalarNode text => $" {text.Text}",
        SequenceNode list => string.Concat(list.Items.Select(Describe).Order(StringComparer.Ordinal)),
        MappingNode map => string.Concat(map.Entries.Select(e => $" {e.Key}={Describe(e.Value).Trim()}").Order(StringComparer.Ordinal)),
        _ => "",
    };

    private static ComposeRoute? Read(MapReader extension, ComposeNode item)
    {
        var options = new List<KeyValuePair<string, string>>();
        var locations = new Dictionary<string, SourceLocation>(StringComparer.Ordinal);
        MapReader? map = null;
        if (item is MappingNode body)
        {
            foreach (var setting in SettingParser.Read(map = extension.Nested(body, Key), RouteKeys.Table.Keys))
            {
                options.Add(new(setting.Key, setting.Text));
                locations[setting.Key] = setting.At;
            }

            map.Close();
        }
        else if (item is ScalarNode { IsNull: false, IsBoolean: false } text)
        {
            options.AddRange(RouteOptions.Expand(text.Text));
        }
        else
        {
            extension.Problems.Add(item.At, $"{extension.Subject}.{Key} must contain host names or mappings, not {item.Kind}");
            return null;
        }

        // A value that has a problem already is missing from the options, and its absence is not another problem.
        var found = new List<Problem>();
        var route = new ComposeRoute(RouteOptions.Parse(options, found), item.At, locations);
        foreach (var problem in found.Where(problem => map?.IsRefused(problem.Where.Split('.')[0]) != true).ToList())
        {
            var subject = map is null || !locations.ContainsKey(problem.Where) ? Key : $"{Key}.{problem.Where}";
            extension.Problems.Add(route.LocationOf(problem.Where), $"{extension.Subject}.{subject}: {problem.Message}");
        }

        return route;
    }
}
