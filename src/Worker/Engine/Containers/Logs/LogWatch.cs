using System.Threading.Channels;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Engine.Containers.Logs;

/// <summary>
/// Notifies the readers that follow a log when its directory changes. All of them share one inotify instance and one thread.
/// </summary>
internal sealed class LogWatch : IDisposable
{
    private readonly Lock guard = new();
    private readonly Dictionary<int, List<Channel<bool>>> followers = [];
    private Inotify? inotify; // created for the first follower, so that a daemon can start when the user's 128 instances are in use
    private Thread? reader;
    private int selfWatch = -1;
    private bool closing;

    /// <summary>
    /// Starts to watch a directory. The channel receives one signal for any number of changes since the last signal was read.
    /// </summary>
    internal LogSubscription Subscribe(string directory)
    {
        var signal = Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
        lock (guard)
        {
            ObjectDisposedException.ThrowIf(closing, this);
            inotify ??= new Inotify();
            if (reader is null)
            {
                reader = new Thread(Dispatch) { IsBackground = true, Name = "log-watch" };
                reader.Start();
            }

            var watch = inotify.WatchDirectory(directory);
            if (!followers.TryGetValue(watch, out var list))
                followers[watch] = list = [];
            list.Add(signal);
            return new LogSubscription(signal.Reader, () => Unsubscribe(watch, signal));
        }
    }

    public void Dispose()
    {
        Thread? running;
        lock (guard)
        {
            closing = true;
            running = reader;
            // Adding and removing a watch creates an event that wakes the blocked reader.
            if (running is not null)
            {
                selfWatch = inotify!.WatchDirectory("/");
                inotify.Unwatch(selfWatch);
            }
        }

        running?.Join();
        inotify?.Dispose();
    }

    private void Unsubscribe(int watch, Channel<bool> signal)
    {
        lock (guard)
        {
            if (!followers.TryGetValue(watch, out var list) || !list.Remove(signal) || list.Count > 0)
                return;
            followers.Remove(watch);
            if (!closing)
                inotify!.Unwatch(watch);
        }
    }

    /// <summary>Passes a failure to all current followers. The next follower starts a new thread.</summary>
    private void Dispatch()
    {
        try
        {
            DispatchAll(inotify!);
        }
        catch (Exception failure) when (!LoopWork.EndsProcess(failure))
        {
            lock (guard)
            {
                reader = null;
                foreach (var signal in followers.Values.SelectMany(list => list))
                    signal.Writer.TryComplete(failure);
            }
        }
    }

    private void DispatchAll(Inotify inotify)
    {
        var buffer = new byte[64 << 10];
        var changed = new List<int>();
        while (inotify.Read(buffer, changed))
        {
            lock (guard)
            {
                if (closing)
                    return;
                foreach (var watch in changed)
                {
                    // -1 means that the kernel's queue has overflowed, so every follower has to look.
                    foreach (var list in watch == -1
                        ? followers.Values
                        : followers.TryGetValue(watch, out var one) ? [one] : (IEnumerable<List<Channel<bool>>>)[])
                    {
                        foreach (var signal in list)
                            signal.Writer.TryWrite(true);
                    }
                }
            }
        }
    }
}

/// <summary>One follower's subscription to a <see cref="LogWatch"/>.</summary>
internal sealed class LogSubscription(ChannelReader<bool> changed, Action end) : IDisposable
{
    internal ChannelReader<bool> Changed { get; } = changed;

    public void Dispose() => end();
}
