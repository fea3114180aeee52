namespace Orchestrator.Cli.Commands.Nodes.Restarts;

/// <summary>One of the commands that restart one node at a time, with its words.</summary>
internal sealed record RestartKind(string Title, string Participle)
{
    internal static RestartKind Upgrade { get; } = new("Upgrade", "upgraded");

    internal static RestartKind Reboot { get; } = new("Reboot", "rebooted");
}
