using System.CommandLine;
using Orchestrator.Cli.Commands;
using Orchestrator.Daemon.Offline;

namespace Orchestrator.Server.Import;

/// <summary><c>orch swarm import-helper</c>: the program of an import's temporary containers.</summary>
internal static class ImportHelperCommand
{
    internal const string Name = "import-helper";

    internal static Command Create(Shell shell)
    {
        var (operation, folder) = (Flags.One("OPERATION"), Flags.One("FOLDER"));
        return new Command(Name, "Run a step of \"orch swarm import\" in its container. Should not be invoked manually.") { Hidden = true }
            .WithAction(shell, [operation, folder], async (call, stop) =>
        {
            // Some operations delete the folder's files.
            if (!shell.Environment.ContainsKey(Transfer.HelperImage.Variable)
                || !Enum.TryParse<HelperOperation>(call.Get(operation), out var known))
                throw new CommandException($"only \"orch swarm import\" runs {Name}, in a container of its own");
            await using var input = shell.OpenInput();
            await ImportHelper.RunAsync(known, call.Get(folder), "/tmp/copies", (input, shell.RawOut), shell.Time, stop);
            return 0;
        });
    }
}
