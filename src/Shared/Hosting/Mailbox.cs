using System.Threading.Channels;

namespace Orchestrator.Shared.Hosting;

/// <summary>The policy for a message that finds its mailbox full.</summary>
public enum OverflowPolicy
{
    /// <summary>The sender waits (<see cref="Mailbox{T}.SendAsync"/>), or gets false (<see cref="Mailbox{T}.TrySend"/>).</summary>
    Wait,

    /// <summary>The new message is dropped and counted. For messages that the sender repeats anyway.</summary>
    DropNewest,

    /// <summary>The oldest waiting message is dropped and counted. For messages that a newer one replaces.</summary>
    DropOldest,
}

/// <summary>The bounded inbox of one loop: many senders, one reader.</summary>
public sealed class Mailbox<T>
{
    private readonly Channel<T> channel;
    private readonly OverflowPolicy policy;
    private long dropped;

    public Mailbox(int capacity, OverflowPolicy whenFull)
    {
        policy = whenFull;
        channel = Channel.CreateBounded<T>(
            new BoundedChannelOptions(capacity)
            {
                SingleReader = true,
                FullMode = whenFull == OverflowPolicy.DropOldest ? BoundedChannelFullMode.DropOldest : BoundedChannelFullMode.Wait,
            },
            _ => Interlocked.Increment(ref dropped));
    }

    /// <summary>Messages thrown away by the policy so far.</summary>
    public long Dropped => Interlocked.Read(ref dropped);

    public ChannelReader<T> Reader => channel.Reader;

    /// <summary>
    /// Puts the message in, waiting for free capacity where the policy says so. False when the mailbox is closed or the message was
    /// dropped.
    /// </summary>
    public ValueTask<bool> SendAsync(T message, CancellationToken stop) =>
        stop.IsCancellationRequested ? ValueTask.FromCanceled<bool>(stop)
        : policy != OverflowPolicy.Wait ? new(TrySend(message))
        : channel.Writer.TryWrite(message) ? new(true)
        : SendWhenNotFullAsync(message, stop);

    private async ValueTask<bool> SendWhenNotFullAsync(T message, CancellationToken stop)
    {
        while (await channel.Writer.WaitToWriteAsync(stop))
        {
            if (channel.Writer.TryWrite(message))
                return true;
        }

        return false;
    }

    /// <summary>Puts the message in if the mailbox is not full. False when it was not taken.</summary>
    public bool TrySend(T message)
    {
        if (channel.Writer.TryWrite(message))
            return true;
        if (policy == OverflowPolicy.DropNewest)
            Interlocked.Increment(ref dropped);
        return false;
    }

    /// <summary>Takes no more messages; the reader drains what is there and then ends.</summary>
    public void Close() => channel.Writer.TryComplete();
}
