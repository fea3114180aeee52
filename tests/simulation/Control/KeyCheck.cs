using Orchestrator.Manager.State;

namespace Orchestrator.Tests.Simulation.Control;

/// <summary>Runs the full pass whenever a leader's control loop goes to sleep.</summary>
internal sealed class KeyCheck
{
    private Exception? failure;

    /// <summary>Keeps a failure for <see cref="Check"/>: the loop would only log it, and begin again with every key.</summary>
    internal void BeforeSleep(ClusterState state, DateTimeOffset now, DateTimeOffset? wakeAt) =>
        failure ??= Record.Exception(() => ReferenceChecks.NoWorkIsMissed(state, now, wakeAt));

    internal void Check()
    {
        if (failure is not null)
            throw new InvalidOperationException(failure.Message, failure);
    }
}
