using System.CommandLine;
using Orchestrator.Cli.Commands.Dashboards;
using Orchestrator.Cli.Commands.Images;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary><c>orch stack watch …</c>: deploys a folder of a branch whenever the branch moves.</summary>
internal static class StackWatchCommand
{
    internal static Command Create(Shell shell)
    {
        var file = Flags.Text(
            "--compose-file", "Path to a Compose file in the folder (default: the files that a deploy finds there)", "file", "-c");
        var (source, stack) = (Flags.One("URL#BRANCH:FOLDER"), Flags.One("STACK"));
        var watch = new Command("watch", "Watch a Git branch, and deploy a folder of it at each commit")
            .WithAction(shell, [file, source, stack], async (call, stop) =>
        {
            var wanted = new BuildWatch
            {
                Name = StackDeploy.Name(call.Get(stack)), Source = call.Get(source), Tag = "", Stack = call.Get(file) ?? "",
            };

            return await BuildWatchCommands.StoreAsync(call, wanted, stop);
        });
        watch.Subcommands.Add(WatchFormCommand.Create(shell));
        return BuildWatchCommands.AddSubcommands(watch, shell, known => known.Deploys, ["Name", "Source", "State", "At"]);
    }
}
