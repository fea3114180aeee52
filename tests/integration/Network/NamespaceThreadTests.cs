using Orchestrator.Linux;

namespace Orchestrator.Tests.Integration.Network;

public sealed class NamespaceThreadTests
{
    private static string? ThreadNamespace => new FileInfo("/proc/thread-self/ns/net").LinkTarget;

    [Fact]
    public async Task A_thread_completes_its_tasks_in_the_namespace_of_the_process_and_stays_in_the_other_for_its_work()
    {
        var (own, stop) = (ThreadNamespace, TestContext.Current.CancellationToken);
        using var thread = new NamespaceThread("test");
        using var attached = new ManualResetEventSlim();
        var scheduler = new RecordingScheduler();
        var entering = thread.RunAsync(() =>
        {
            attached.Wait(stop);
            using var ns = Namespaces.UnshareNetwork();
            return ThreadNamespace;
        });
        var continued = entering.ContinueWith(_ => { }, stop, TaskContinuationOptions.None, scheduler);

        attached.Set();
        await continued;

        Assert.Equal(own, scheduler.QueuedIn);
        Assert.NotEqual(own, await entering);
        Assert.Equal(await entering, await thread.RunAsync(() => ThreadNamespace));
    }

    /// <summary>A continuation is queued by the thread that completes its task. That is where the pool would start a thread.</summary>
    private sealed class RecordingScheduler : TaskScheduler
    {
        internal string? QueuedIn { get; private set; }

        protected override void QueueTask(Task task)
        {
            QueuedIn = ThreadNamespace;
            TryExecuteTask(task);
        }

        protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

        protected override IEnumerable<Task> GetScheduledTasks() => [];
    }
}
