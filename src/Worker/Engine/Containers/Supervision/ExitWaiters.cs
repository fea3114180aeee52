using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Supervision;

/// <summary>Calls that wait for the container's exit or removal.</summary>
internal sealed class ExitWaiters
{
    private readonly List<(WaitCondition Condition, TaskCompletionSource<ContainerWaitReply> Done)> waiting = [];

    internal Task<ContainerWaitReply> Until(WaitCondition condition)
    {
        var done = new TaskCompletionSource<ContainerWaitReply>(TaskCreationOptions.RunContinuationsAsynchronously);
        waiting.Add((condition, done));
        return done.Task;
    }

    /// <summary>Completes every call that waits for one of the conditions.</summary>
    internal void Release(ContainerWaitReply reply, params ReadOnlySpan<WaitCondition> conditions)
    {
        for (var i = waiting.Count - 1; i >= 0; i--)
        {
            if (!conditions.Contains(waiting[i].Condition))
                continue;
            waiting[i].Done.TrySetResult(reply);
            waiting.RemoveAt(i);
        }
    }
}
