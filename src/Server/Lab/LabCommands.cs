using System.CommandLine;
using Orchestrator.Cli.Commands;

namespace Orchestrator.Server.Lab;

/// <summary><c>orch lab …</c>: a cluster of several hosts on one machine, for learning and for tests.</summary>
internal static class LabCommands
{
    internal static Command Create(Shell shell) => Flags.Group(
        "lab", "Run a cluster of several hosts on this machine, and test how it handles failures",
        LabUpCommand.Up(shell), LabUpCommand.Down(shell), LabInfoCommands.List(shell), LabExecCommand.Create(shell),
        LabInfoCommands.Env(shell),
        LabPowerCommands.Cut(shell), LabPowerCommands.Heal(shell), LabPowerCommands.Stop(shell),
        LabPowerCommands.Shutdown(shell), LabPowerCommands.Start(shell),
        LabPowerCommands.Restart(shell), LabAddressCommand.Create(shell),
        LabInfoCommands.Logs(shell), LabInfoCommands.Load(shell));
}
