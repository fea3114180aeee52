using System.CommandLine;
using System.Globalization;
using Orchestrator.Cli.Commands;
using Orchestrator.Daemon;
using Orchestrator.Daemon.Offline;
using Orchestrator.Daemon.Settings;

namespace Orchestrator.Server.Daemons;

/// <summary><c>orch swarm journal copy</c>: on the manager's host, while its daemon is stopped.</summary>
internal static class JournalCommands
{
    private const string Sqlite = "sqlite";

    internal static Command Create(Shell shell) => Flags.Group("journal", "Manage the journal of this node's manager", Copy(shell));

    private static Command Copy(Shell shell)
    {
        var (from, to) = (Flags.One("FROM"), Flags.One("TO"));
        var dataRoot = Flags.Text("--data-root", $"Data root of the daemon (default {DaemonOptions.DefaultDataRoot})", "path");
        return new Command("copy", "Copy a stopped manager's journal. FROM and TO are addresses, as for 'orch daemon --journal', or "
            + $"{Sqlite} for the file in the data root")
            .WithAction(shell, [from, to, dataRoot], async (call, _) =>
        {
            var root = call.Get(dataRoot) ?? DaemonOptions.DefaultDataRoot;
            var (source, target) = (Server("FROM", call.Get(from)!), Server("TO", call.Get(to)!));
            try
            {
                var (entries, chunks) = JournalMove.Copy(root, source, target);
                await call.Shell.Out.WriteLineAsync(string.Create(
                    CultureInfo.InvariantCulture,
                    $"Copied {entries} entries and {chunks} pieces of snapshots, and compared them. From now on, start the daemon {(target is null ? "without --journal" : "with the new --journal")}. The old journal is unchanged, and becomes outdated with the next write."));
                return 0;
            }
            catch (DaemonException e)
            {
                throw new CommandException(e.Message);
            }
        });
    }

    private static string? Server(string name, string text) =>
        text == Sqlite ? null
        : JournalMove.Problems(text, out var isAddress) is { Count: > 0 } problems ? throw new CommandException(
            $"{name}: {string.Join("; ", problems)}{(isAddress ? "" : $", or {Sqlite}")}")
        : text;
}
