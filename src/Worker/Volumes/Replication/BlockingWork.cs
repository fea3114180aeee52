namespace Orchestrator.Worker.Volumes.Replication;

/// <summary>A copy blocks on disks and on its stream for up to hours, so it has threads of its own and not the pool's.</summary>
internal static class BlockingWork
{
    private const TaskCreationOptions OwnThread = TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously;

    internal static Task<T> Start<T>(Func<T> work, CancellationToken cancel) =>
        Task.Factory.StartNew(work, cancel, OwnThread, TaskScheduler.Default);

    internal static Task Start(Action work, CancellationToken cancel) =>
        Task.Factory.StartNew(work, cancel, OwnThread, TaskScheduler.Default);

    /// <summary>Blocks until the task has ended in any way. The caller has a reason of its own to fail, or reads the task's.</summary>
    internal static void Join(Task task) => task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing).GetAwaiter().GetResult();
}
