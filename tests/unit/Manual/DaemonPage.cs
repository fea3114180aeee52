using System.Diagnostics;
using Orchestrator.Daemon.Settings;

namespace Orchestrator.Tests.Unit.Manual;

/// <summary>The reference of <c>daemon.json</c>, from the tables by which the daemon reads that file.</summary>
internal static class DaemonPage
{
    internal static string Build()
    {
        var dockers = IgnoredDockerSettings.Names.Order(StringComparer.Ordinal).Select(name => IgnoredDockerSettings.Find(name)!)
            .ToLookup(key => key.IsSecuritySetting is not null);
        return Markdown.Title("daemon.json") + """
            These are the settings of the daemon's configuration file, `/etc/orch/daemon.json`. Each key has an equivalent flag of
            `orch daemon`, which overrides the file. A dot in a key means a nested object: `proxies.no-proxy` is
            `{"proxies": {"no-proxy": "…"}}`. Keys with "yes" under *reload* take effect with `systemctl reload orch`. All other keys need
            a restart of the daemon. [Operations](operations.md#configure-a-daemon) has the steps.


            """
            + Markdown.Table(
                ["key", "value", "flag", "reload", "meaning"],
                DaemonSettings.All.OrderBy(setting => setting.Key, StringComparer.Ordinal).Select(Row))
            + """
            ## Docker's keys that can prevent the start

            The daemon refuses to start if one of these keys enables a security feature that orch does not have. Other values are ignored.


            """
            + DockerTable(dockers[true])
            + """
            ## Docker's keys without effect

            The daemon ignores these keys. It logs each one that is set, unless the value matches what orch does anyway.


            """
            + DockerTable(dockers[false]);
    }

    private static string[] Row(DaemonSetting setting) =>
        [$"`{setting.Key}`", Form(setting.Kind), $"`{setting.Flag}`", setting.IsLive ? "yes" : "", Markdown.Escape(setting.Help)];

    private static string DockerTable(IEnumerable<DockerKey> keys) => Markdown.Table(
        ["key", "accepted silently", "reason"],
        keys.Select(key => new[] { $"`{key.Name}`", Markdown.CodeList(key.Defaults), Markdown.Escape(key.Reason) }));

    private static string Form(SettingKind kind) => kind switch
    {
        SettingKind.Text => "string",
        SettingKind.Switch => "`true`, `false`",
        SettingKind.Integer => "whole number",
        SettingKind.Duration => "`\"1h30m\"`",
        SettingKind.List => "list of strings",
        SettingKind.Pairs => "`{\"KEY\": \"VALUE\"}`",
        SettingKind.Pools => "`[{\"base\": \"10.0.0.0/8\", \"size\": 24}]`",
        SettingKind.Ulimits => "`{\"nofile\": {\"Soft\": 1024, \"Hard\": 2048}}`",
        _ => throw new UnreachableException(),
    };
}
