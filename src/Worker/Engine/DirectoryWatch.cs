using System.Threading.Channels;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Engine;

/// <summary>
/// Notifies the followers of directories, such as the readers of a log, of changes. All of them share one inotify instance and one thread.
/// </summary>
internal sealed class DirectoryWatch : IDisposable
{
    private readonly Lock guard = new();
    private readonly Dictionary<int, List<Channel<bool>>> followers = [];
    private Inotify? inotify; // created for the first follower, so that a daemon can start when the user's 128 instances are in use
    private Thread? reader;
    private int selfWatch = -1;
    private bool closing;

    /// <summary>Starts to watch for writes in a directory.</summary>
    internal DirectorySubscription Subscribe(string directory)
    {
        var subscription = new DirectorySubscription(this);
        subscription.Add(directory, DirectoryEvents.Writes);
        return subscription;
    }

    /// <summary>Returns the number of the watch. All followers of a directory must ask for the same events.</summary>
    internal int Add(string directory, DirectoryEvents events, Channel<bool> signal)
    {
        lock (guard)
        {
            ObjectDisposedException.ThrowIf(closing, this);
            inotify ??= new Inotify();
            if (reader is null)
            {
                reader = new Thread(Dispatch) { IsBackground = true, Name = "directory-watch" };
                reader.Start();
            }

            var watch = inotify.WatchDirectory(directory, events);
            if (!followers.TryGetValue(watch, out var list))
                followers[watch] = list = [];
            list.Add(signal);
            return watch;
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
                selfWatch = inotify!.WatchDirectory("/", DirectoryEvents.Writes);
                inotify.Unwatch(selfWatch);
            }
        }

        running?.Join();
        inotify?.Dispose();
    }

    internal void Remove(int watch, Channel<bool> signal)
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

/// <summary>One follower's subscription to some directories of a <see cref="DirectoryWatch"/>.</summary>
internal sealed class DirectorySubscription(DirectoryWatch directories) : IDisposable
{
    private readonly Channel<bool> signal =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    private readonly List<int> watches = [];

    /// <summary>Has one signal for any number of changes since the last signal was read.</summary>
    internal ChannelReader<bool> Changed => signal.Reader;

    /// <exception cref="LinuxException">The directory is missing, or the user has no inotify instance or watch left.</exception>
    internal void Add(string directory, DirectoryEvents events) => watches.Add(directories.Add(directory, events, signal));

    public void Dispose()
    {
        foreach (var watch in watches)
            directories.Remove(watch, signal);
    }
}
