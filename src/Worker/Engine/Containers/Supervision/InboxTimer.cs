using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Engine.Containers.Supervision;

/// <summary>Posts one operation to the inbox when its time has come. A new time replaces the last one.</summary>
internal sealed class InboxTimer(ContainerInbox inbox, TimeProvider time)
{
    /// <summary>The delay before a full inbox is tried again. The timer's thread cannot wait for free space.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private ITimer? timer;

    internal void Set(TimeSpan due, string name, Func<Task> work)
    {
        timer?.Dispose();
        timer = time.CreateTimer(_ =>
        {
            if (!inbox.TryPost(name, work))
                timer?.Change(RetryDelay, Timeout.InfiniteTimeSpan);
        }, null, due.Clamp(), Timeout.InfiniteTimeSpan);
    }

    /// <summary>Stops the timer. Work that it has already put into the inbox still runs.</summary>
    internal async ValueTask DropAsync()
    {
        if (timer is { } old)
        {
            timer = null;
            await old.DisposeAsync();
        }
    }
}
