namespace Orchestrator.Cli.Commands.Top;

/// <summary>The cause of a <see cref="ClusterFailure"/>. The dashboard chooses its advice by these names.</summary>
internal enum FailureCause
{
    /// <summary>A task fails or waits. Only its error text says why.</summary>
    Task,
    NodeLeft,
    NodeUnreachable,
    ManagerUnreachable,
    NodeCondition,
    UpdatePaused,
    Rollback,

    /// <summary>The last run of a job has failed, timed out or was missed.</summary>
    Run,
    Schedule,
    Autoscaling,

    /// <summary>A problem of an owned volume. Its sentence says what to do.</summary>
    Volume,
}
