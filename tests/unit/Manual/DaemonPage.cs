using System.Diagnostics;
using Orchestrator.Daemon.Settings;

namespace Orchestrator.Tests.Unit.Manual;

/// <summary>The second half of the daemon's page, from the tables by which the daemon reads <c>daemon.json</c>.</summary>
internal static class DaemonPage
{
    private const string Marker = $"<!-- The rest of this page is written by: {ReferenceTests.WriteCommand} -->\n";

    /// <param name="page">The present page. Its text before the marker is kept.</param>
    internal static string Build(string page)
    {
        Assert.Contains(Marker, page, StringComparison.Ordinal);
        var dockers = IgnoredDockerSettings.Names.Order(StringComparer.Ordinal)
            .ToLookup(name => IgnoredDockerSettings.Find(name)!.IsSecuritySetting is not null);
        return page[..page.IndexOf(Marker, StringComparison.Ordinal)] + Marker + """

            ## All settings

            A dot in a key means a nested object: `proxies.no-proxy` is `{"proxies": {"no-proxy": "…"}}`. A duration is a string such as
            `"1h30m"`. Keys marked (reload) need no restart. Each key also has a flag of `orch daemon`, which overrides the file.


            """
            + Markdown.Table(
                ["key", "value", "meaning"], DaemonSettings.All.OrderBy(setting => setting.Key, StringComparer.Ordinal).Select(Row))
            + "## Docker's other keys\n\nThe daemon's log gives the reason for each key that it refuses or ignores.\n\n"
            + Markdown.Table(
                ["the daemon", "keys"],
                [
                    ["does not start if the value asks for a protection that orch lacks", Markdown.CodeList(dockers[true])],
                    ["ignores them", Markdown.CodeList(dockers[false])],
                ]);
    }

    private static string[] Row(DaemonSetting setting) =>
        [$"`{setting.Key}`{(setting.IsLive ? " (reload)" : "")}", Form(setting.Kind), Markdown.Escape(setting.Help)];

    private static string Form(SettingKind kind) => kind switch
    {
        SettingKind.Text => "string",
        SettingKind.Switch => "boolean",
        SettingKind.Integer => "integer",
        SettingKind.Duration => "duration",
        SettingKind.List => "list",
        SettingKind.Pairs => "`{\"KEY\": \"VALUE\"}`",
        SettingKind.Pools => "`[{\"base\": \"10.0.0.0/8\", \"size\": 24}]`",
        SettingKind.Ulimits => "`{\"nofile\": {\"Soft\": 1024, \"Hard\": 2048}}`",
        _ => throw new UnreachableException(),
    };
}
