using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Events;

/// <summary>The events of this engine: keeps the last ones for <c>since</c>, and sends every new one to all watchers.</summary>
public sealed class EngineEvents(TimeProvider time)
{
    /// <summary>The number of past events that are kept, the same as Docker's.</summary>
    internal const int Kept = 256;

    // A watcher that falls further behind loses its oldest events, so that a slow client cannot fill the engine's memory. It gets an event
    // that says so in their place.
    internal const int WatcherCapacity = 4096;

    private readonly Lock guard = new();
    private readonly Queue<EventMessage> past = new(Kept);
    private ImmutableArray<Channel<EventMessage>> watchers = [];
    private long lastNano;
    private long published;

    /// <summary>The events since the engine began.</summary>
    internal long Published => Interlocked.Read(ref published);

    /// <summary>The clients that watch now.</summary>
    internal int Watchers => watchers.Length;

    /// <summary>Records an event of this host and shows it to all watchers. Never blocks.</summary>
    public void Publish(string type, string action, string actorId, IReadOnlyDictionary<string, string> attributes)
    {
        var message = new EventMessage
        {
            Type = type,
            Action = action,
            Actor = new EventActor { Id = actorId, Attributes = attributes },
        };
        if (type == "container")
        {
            message = message with
            {
                Status = action,
                LegacyId = actorId,
                From = attributes.TryGetValue("image", out var image) ? image : null,
            };
        }

        Publish(message);
    }

    /// <summary>Publishes the end of a prune of one type of objects.</summary>
    internal void PublishPrune(string type, long reclaimedBytes) =>
        Publish(type, "prune", "", new Dictionary<string, string>(StringComparer.Ordinal) { ["reclaimed"] = $"{reclaimedBytes}" });

    /// <summary>Records an event made elsewhere (scope <c>swarm</c>); its time is set when it has none.</summary>
    public void Publish(EventMessage message)
    {
        Interlocked.Increment(ref published);
        lock (guard)
        {
            if (message.TimeNano == 0)
            {
                var now = time.GetUtcNow();
                // Strictly increasing, so that a client can continue after the last time that it saw.
                lastNano = Math.Max(lastNano + 1, (now - DateTimeOffset.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick);
                message = message with { Time = lastNano / 1_000_000_000, TimeNano = lastNano };
            }

            if (past.Count == Kept)
                past.Dequeue();
            past.Enqueue(message);
            foreach (var watcher in watchers)
                watcher.Writer.TryWrite(message);
        }
    }

    /// <summary>The kept events that happened at <paramref name="since"/> or later.</summary>
    internal IReadOnlyList<EventMessage> Past(DateTimeOffset since)
    {
        lock (guard)
            return PastLocked(since);
    }

    /// <summary>
    /// Yields the kept events from <paramref name="since"/> on (none when null), then every new one until cancelled. None is seen twice,
    /// and none is missed without <see cref="EventMessage.Dropped"/>.
    /// </summary>
    /// <remarks>The watch begins when this is called, not when it is first read.</remarks>
    internal IAsyncEnumerable<EventMessage> Watch(DateTimeOffset? since, CancellationToken stop)
    {
        var dropped = new StrongBox<long>();
        var watcher = Channel.CreateBounded<EventMessage>(
            new BoundedChannelOptions(WatcherCapacity) { SingleReader = true, FullMode = BoundedChannelFullMode.DropOldest },
            _ => Interlocked.Increment(ref dropped.Value));
        IReadOnlyList<EventMessage> before;
        lock (guard)
        {
            before = since is { } from ? PastLocked(from) : [];
            watchers = watchers.Add(watcher);
        }

        // Removes the watcher even if nobody ever reads the returned sequence.
        stop.UnsafeRegister(_ => Forget(watcher), null);
        return ReadAsync(watcher, dropped, before, stop);
    }

    private void Forget(Channel<EventMessage> watcher)
    {
        lock (guard)
            watchers = watchers.Remove(watcher);
    }

    private async IAsyncEnumerable<EventMessage> ReadAsync(
        Channel<EventMessage> watcher, StrongBox<long> dropped, IReadOnlyList<EventMessage> before,
        [EnumeratorCancellation] CancellationToken stop)
    {
        try
        {
            foreach (var message in before)
                yield return message;
            await foreach (var message in watcher.Reader.ReadAllAsync(stop))
            {
                if (Interlocked.Exchange(ref dropped.Value, 0) is > 0 and var count)
                {
                    var reason = FormattableString.Invariant($"this client reads too slowly: {count} events were dropped");
                    yield return EventMessage.Dropped("local", reason) with { Time = message.Time, TimeNano = message.TimeNano - 1 };
                }

                yield return message;
            }
        }
        finally
        {
            Forget(watcher);
        }
    }

    private List<EventMessage> PastLocked(DateTimeOffset since)
    {
        var nano = (since - DateTimeOffset.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick;
        return [.. past.Where(m => m.TimeNano >= nano)];
    }
}
