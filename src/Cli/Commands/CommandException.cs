namespace Orchestrator.Cli.Commands;

/// <summary>Ends a command with an error. The message is printed as it is, unless it is empty.</summary>
internal class CommandException(string message, int exitCode = 1) : Exception(message)
{
    internal int ExitCode { get; } = exitCode;
}
