using System.Globalization;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Model.Routes;

namespace Orchestrator.Cli.Compose.Conversion;

/// <summary>One route of a service in a <see cref="RecoveredFile"/>.</summary>
internal static class RecoveredRoute
{
    /// <summary>In the short form if that says everything.</summary>
    internal static ComposeNode Write(HttpRoute route, RecoveredFile file)
    {
        var options = RouteText.Options(ComposeRoute.RenameSecrets(route, file.Secret));
        if (options.All(option => option.Key is "host" or "path"))
            return YamlMap.Text(route.Host + route.Path);
        return options.GroupBy(option => option.Key.Split('.')[0], StringComparer.Ordinal)
            .Aggregate(new YamlMap(), (map, same) => map.Add(same.Key, Value(same))).Node;
    }

    private static ComposeNode Value(IGrouping<string, KeyValuePair<string, string>> same) =>
        same.Key is "allow" or "strip_prefix" ? YamlMap.List(same.Select(option => YamlMap.Text(option.Value)))
        : same.First().Key == same.Key ? Scalar(same.First())
        : same.Aggregate(new YamlMap(), (map, option) => map.Add(option.Key[(same.Key.Length + 1)..], Scalar(option))).Node;

    private static ComposeNode Scalar(KeyValuePair<string, string> option) => (option.Key, option.Value) switch
    {
        ("port" or "rate_limit.burst", var number) => YamlMap.Number(decimal.Parse(number, CultureInfo.InvariantCulture)),
        ("tls" or "sticky", "true" or "false") => new ScalarNode(default, option.Value, ScalarForm.Plain),
        _ => YamlMap.Text(option.Value),
    };
}
