using System.CommandLine;
using Orchestrator.Cli.Commands;
using Orchestrator.Lab;
using Orchestrator.Server.Daemons;
using Orchestrator.Server.Demo;
using Orchestrator.Server.Import;
using Orchestrator.Server.Lab;
using Orchestrator.Server.Local;
using Orchestrator.Server.Systems;

namespace Orchestrator.Server;

/// <summary>Adds the commands that need a Linux host to the client's.</summary>
internal sealed class HostCommands : IHostCommands
{
    /// <summary>The context of this process, with these commands and with Linux's own calls.</summary>
    internal static Shell CreateShell() => Shell.FromProcess(new LinuxTerminal(), new LinuxFiles(), new HostCommands());

    public Command Create(string path, Shell shell) => path switch
    {
        "daemon" => DaemonCommand.Create(shell),
        "runtime" => RuntimeCommand.Create(shell),
        "demo" => DemoCommand.Create(shell),
        "lab" => LabCommands.Create(shell),
        "system check" => CheckCommand.Create(shell),
        "system teardown" => TeardownCommand.Create(shell),
        "system shutdown" => ShutdownCommand.Create(shell),
        "swarm import" => ImportCommand.Create(shell),
        "swarm import-helper" => ImportHelperCommand.Create(shell),
        "swarm journal" => JournalCommands.Create(shell),
        _ => throw new ArgumentOutOfRangeException(nameof(path), path, "is not a command of hosts"),
    };

    public CommandException? Translate(Exception failure) => failure is LabException lab ? new(lab.Message, lab.ExitCode) : null;
}
