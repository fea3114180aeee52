using System.Collections.Immutable;
using System.CommandLine;
using Orchestrator.Cli.Commands;
using Orchestrator.Cli.Commands.Dashboards;
using Orchestrator.Daemon.Host;
using Orchestrator.Daemon.Settings;

namespace Orchestrator.Server.Daemons;

/// <summary><c>orch daemon</c>. Its flags are the <see cref="DaemonSettings"/>, and <see cref="DaemonHost"/> does the work.</summary>
internal static class DaemonCommand
{
    internal static Command Create(Shell shell)
    {
        var file = Flags.Text("--config-file", $"Daemon configuration file (default {DaemonStartup.DefaultFile})", "file");
        var validate = Flags.Switch("--validate", "Validate daemon configuration and exit");
        var flags = DaemonSettings.All.Select(s => (Setting: s, Option: FlagOf(s))).ToList();
        return new Command("daemon", "Run the orch daemon on this machine").WithAction(
            shell, [file, validate, .. flags.Select(f => f.Option)], (call, stop) => DaemonHost.RunAsync(
                new DaemonStartup
                {
                    ConfigFile = call.Get(file) is { } path ? Path.GetFullPath(path, shell.Folder) : null,
                    Validate = call.Get(validate),
                    Dashboard = (socket, cluster, logs) => DashboardCommand.Host(call.Anonymous(socket), cluster, logs),
                    Flags = flags.Where(f => call.Has(f.Option))
                        .ToImmutableSortedDictionary(f => f.Setting.Key, f => ValuesOf(call, f.Option), StringComparer.Ordinal),
                },
                stop));
    }

    private static Option FlagOf(DaemonSetting setting)
    {
        string[] aliases = setting.Alias is { } alias ? [alias] : [];
        return setting.IsRepeated ? Flags.List(setting.Flag, setting.Help, setting.HelpName, aliases)
            : setting.Kind == SettingKind.Switch ? Flags.Switch(setting.Flag, setting.Help, aliases)
            : Flags.Text(setting.Flag, setting.Help, setting.HelpName, aliases);
    }

    private static ImmutableArray<string> ValuesOf(Invocation call, Option option) => option switch
    {
        Option<bool> one => [call.Get(one) ? "true" : "false"],
        Option<string[]> list => [.. call.Get(list) ?? []],
        Option<string?> text => [call.Get(text) ?? ""],
        _ => throw new System.Diagnostics.UnreachableException(),
    };
}
