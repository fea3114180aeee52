using System.Runtime.CompilerServices;
using System.Threading.Channels;

namespace Orchestrator.Shim.Containers;

/// <summary>
/// Sends the id of each container that runs out of memory to all current watchers. Later watchers learn it from the container's exit.
/// </summary>
internal sealed class OomFeed
{
    private const int Capacity = 256;

    private readonly Lock gate = new();
    private readonly List<Channel<string>> watchers = [];

    internal void Publish(string id)
    {
        lock (gate)
        {
            foreach (var watcher in watchers)
                watcher.Writer.TryWrite(id);
        }
    }

    internal async IAsyncEnumerable<string> WatchAsync([EnumeratorCancellation] CancellationToken stop)
    {
        // A container may run out of memory again and again. For a slow watcher the oldest events are dropped, so that they do not fill our
        // memory.
        var channel = Channel.CreateBounded<string>(
            new BoundedChannelOptions(Capacity) { SingleReader = true, FullMode = BoundedChannelFullMode.DropOldest });
        lock (gate)
            watchers.Add(channel);
        try
        {
            await foreach (var id in channel.Reader.ReadAllAsync(stop))
                yield return id;
        }
        finally
        {
            Forget(channel);
        }
    }

    private void Forget(Channel<string> channel)
    {
        lock (gate)
            watchers.Remove(channel);
    }
}
