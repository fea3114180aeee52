using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Engine.Containers.Supervision;

/// <summary>The inbox of a container's supervisor: operations that run one at a time, in the order in which they arrive.</summary>
internal sealed class ContainerInbox(string id, ILogger log)
{
    private const int Capacity = 256;

    private readonly Mailbox<(string Name, Func<Task> Do, Action? Refuse)> mailbox = new(Capacity, OverflowPolicy.Wait);
    private bool isAbandoned;

    /// <summary>Runs the operations until the inbox is closed. An operation that fails is logged, and the next one runs.</summary>
    internal async Task RunAsync()
    {
        await foreach (var (name, work, refuse) in mailbox.Reader.ReadAllAsync())
        {
            if (isAbandoned)
            {
                refuse?.Invoke();
                continue;
            }

            try
            {
                await work();
            }
            catch (Exception e) when (!LoopWork.EndsProcess(e))
            {
                log.ContainerWorkFailed(e, id, name);
            }
        }
    }

    /// <summary>Queues work and waits for its result. If the work fails, the caller gets the exception.</summary>
    /// <exception cref="ContainerNotFoundException">The container was removed.</exception>
    internal async Task<T> InvokeAsync<T>(string name, Func<Task<T>> work, CancellationToken stop)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        var taken = await mailbox.SendAsync((name, async () =>
        {
            try
            {
                done.TrySetResult(await work());
            }
            catch (Exception e)
            {
                done.TrySetException(e);
            }
        }, () => done.TrySetException(new ContainerNotFoundException(id))), stop);
        return taken ? await done.Task.WaitAsync(stop) : throw new ContainerNotFoundException(id);
    }

    /// <inheritdoc cref="InvokeAsync{T}"/>
    internal Task InvokeAsync(string name, Func<Task> work, CancellationToken stop) => InvokeAsync(name, async () =>
    {
        await work();
        return true;
    }, stop);

    /// <summary>Queues work that nobody waits for. Does nothing when the inbox is closed.</summary>
    /// <param name="stop">Cancels the wait for a full inbox.</param>
    internal async Task PostAsync(string name, Func<Task> work, CancellationToken stop) =>
        await mailbox.SendAsync((name, work, null), stop);

    /// <summary>The same for a caller that cannot wait. False when the inbox is full or closed.</summary>
    internal bool TryPost(string name, Func<Task> work) => mailbox.TrySend((name, work, null));

    /// <summary>Takes no more work; what is already here still runs.</summary>
    internal void Close() => mailbox.Close();

    /// <summary>
    /// Called by the running work when it has removed the container. Calls that wait here fail, and the other work is dropped.
    /// </summary>
    internal void Abandon()
    {
        isAbandoned = true;
        mailbox.Close();
    }
}
