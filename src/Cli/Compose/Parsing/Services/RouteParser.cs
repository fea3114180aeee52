using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Routes;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>Parses one item of <c>x-orch.routes</c> into <see cref="RouteOptions"/>, and checks it with the manager's own rules.</summary>
internal sealed class RouteParser
{
    internal const string Key = "routes";

    private readonly List<KeyValuePair<string, string>> options = [];
    private readonly Dictionary<string, SourceLocation> locations = new(StringComparer.Ordinal);

    private RouteParser()
    {
    }

    internal static IReadOnlyList<ComposeRoute> Read(MapReader extension) =>
        [.. extension.Items(Key).Select(item => new RouteParser().Read(extension, item)).OfType<ComposeRoute>()];

    /// <summary>The host and path of an item as it is written; null if it has no host.</summary>
    internal static string? Address(ComposeNode item) => item switch
    {
        ScalarNode text => string.Concat(RouteOptions.Expand(text.Text).Where(o => o.Key != "tls").Select(o => o.Value)),
        MappingNode map when map.Find("host")?.Value is ScalarNode host => host.Text + (map.Find("path")?.Value as ScalarNode)?.Text,
        _ => null,
    };

    private ComposeRoute? Read(MapReader extension, ComposeNode item)
    {
        MapReader? map = null;
        if (item is MappingNode body)
        {
            ReadOptions(map = extension.Nested(body, Key));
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

    private void ReadOptions(MapReader map)
    {
        foreach (var key in (string[])["host", "path", "match", "protocol", "certificate", "key", "redirect", "max_body"])
            Add(key, map, key, map.TextOrNumber(key));
        Add("port", map, "port", map.NumberOrText("port"));
        foreach (var key in (string[])["tls", "sticky", "strip_prefix"])
            ReadFlagOrText(map, key);
        foreach (var key in (string[])[RouteOptions.RequestHeaders, RouteOptions.ResponseHeaders])
        {
            foreach (var header in map.Pairs(key))
                Add($"{key}.{header.Name}", header.Value ?? "", header.At);
        }

        ReadTextOrMap(map, "basic_auth", "secret", "realm");
        ReadTextOrMap(map, "rate_limit", "rate", "burst");
        foreach (var range in map.ScalarOrScalars("allow"))
            Add("allow", range.Text, map.Take("allow")!.At);

        // Elsewhere an unset variable leaves its key out. Here that would open the route to everybody.
        foreach (var key in (string[])["basic_auth", "allow"])
        {
            if (map.LocationOf(key) is { } at && !locations.ContainsKey(key) && !map.IsRefused(key))
                map.Problems.Add(at, $"{map.Subject}.{key} is empty: give it a value, or remove it to serve all clients");
        }

        map.Close();
    }

    private void ReadFlagOrText(MapReader map, string key)
    {
        if (map.Take(key) is ScalarNode scalar)
        {
            Add(key, MapReader.Boolean(scalar.Text) is null ? scalar.Text : map.Flag(key) == true ? "true" : "false", scalar.At);
        }
        else if (key == "strip_prefix")
        {
            foreach (var prefix in map.ScalarOrScalars(key))
                Add(key, prefix.Text, map.Take(key)!.At);
        }
        else if (map.Take(key) is { } other)
        {
            map.Wrong(other, key, "true, false or a word");
        }
    }

    /// <summary>The short form is the value of <paramref name="main"/>.</summary>
    private void ReadTextOrMap(MapReader map, string key, string main, string other)
    {
        if (map.Take(key) is not MappingNode)
        {
            Add(key, map, key, map.TextOrNumber(key));
            return;
        }

        var inner = map.Map(key)!;
        Add(key, inner, main, inner.TextOrNumber(main));
        Add($"{key}.{other}", inner, other, other == "burst" ? inner.NumberOrText(other) : inner.TextOrNumber(other));
        inner.Close();
        if (inner.Lacks(main) && !map.IsRefused(key))
            map.Problems.Add(inner.At, $"{inner.Subject} needs the key '{main}'");
    }

    private void Add(string option, MapReader map, string key, string? value)
    {
        if (value is not null)
            Add(option, value, map.Take(key)!.At);
    }

    private void Add(string option, string value, SourceLocation at)
    {
        options.Add(new(option, value));
        locations[option] = at;
    }
}
