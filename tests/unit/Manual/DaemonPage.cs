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
            The keys of `/etc/orch/daemon.json`, each with the flag of `orch daemon` that sets the same. A flag wins over the file. A dot
            leads into an inner object: `proxies.no-proxy` is `{"proxies": {"no-proxy": "…"}}`. The keys marked under *reload* take effect
            with `systemctl reload orch`, and the others with a restart. [Operations](operations.md#configure-a-daemon) has the steps.


            """
            + Markdown.Table(
                ["key", "value", "flag", "reload", "meaning"],
                DaemonSettings.All.OrderBy(setting => setting.Key, StringComparer.Ordinal).Select(Row))
            + """
            ## Docker's keys that can prevent the start

            The daemon does not start if one of these keys asks for protection that orch does not give. Other values have no effect.


            """
            + DockerTable(dockers[true])
            + """
            ## Docker's keys without effect

            The daemon's log names such a key, unless its value says what orch does anyway.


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
