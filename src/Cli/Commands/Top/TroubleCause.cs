namespace Orchestrator.Cli.Commands.Top;

/// <summary>The cause of a <see cref="Trouble"/>. The dashboard chooses its advice by these names.</summary>
internal enum TroubleCause
{
    /// <summary>A task fails or waits. Only its error text says why.</summary>
    Task,
    NodeLeft,
    NodeUnreachable,
    ManagerUnreachable,
    NodeCondition,
    UpdatePaused,
    Rollback,
}
