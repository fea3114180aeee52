using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>The states of a <see cref="StoredDeploy"/>. The API's <see cref="DeployState"/> names the step instead.</summary>
internal enum DeployPhase
{
    /// <summary>A step before the update runs, and the other specs are held back.</summary>
    Holding,

    /// <summary>The services have their new specs, or those of a rollback.</summary>
    Updating,

    /// <summary>A service waits for a promote or a resume.</summary>
    AwaitingOperator,
    Succeeded,

    /// <summary>It has failed, and the stack has its specs, which may still come to work: after a resume, or when a node is back.</summary>
    Recoverable,

    /// <summary>It has failed, and the stack is at the version before it.</summary>
    Reverted,

    /// <summary>It has failed, and a client has changed the stack since.</summary>
    Superseded,
}

internal static class DeployPhases
{
    extension(DeployPhase phase)
    {
        /// <summary>The leader judges the deploy's step.</summary>
        internal bool IsOpen => phase is not (DeployPhase.Succeeded or DeployPhase.Reverted or DeployPhase.Superseded);

        internal bool MayBecome(DeployPhase next) => phase switch
        {
            DeployPhase.Holding => next is not (DeployPhase.Succeeded or DeployPhase.Recoverable),
            DeployPhase.Updating => next != DeployPhase.Holding,
            DeployPhase.AwaitingOperator => true,
            DeployPhase.Recoverable => next is DeployPhase.Succeeded or DeployPhase.Reverted,
            _ => false,
        };
    }
}
