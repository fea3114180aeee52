using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Manager.State;

/// <summary>
/// Sends every change to every watcher. A watcher's buffer is bounded. A watcher whose buffer overflows learns that it lags, and then gets
/// the difference between the last state that it saw and the newest one.
/// </summary>
internal sealed class ChangeBroadcast
{
    /// <summary>Each buffered entry keeps its state alive.</summary>
    internal const int BufferedEntries = 4096;

    /// <summary>A buffer with fewer changes takes another entry, whatever its size.</summary>
    internal const int BufferedChanges = 65_536;

    private readonly Lock guard = new();
    private readonly LinkedList<Watcher> watchers = [];
    private readonly LinkedList<Waiter> waiters = [];

    internal void Publish(Applied applied)
    {
        lock (guard)
        {
            if (!applied.Changes.IsEmpty)
            {
                foreach (var watcher in watchers)
                    watcher.Enqueue(applied);
            }

            Wake(applied.State);
        }
    }

    /// <summary>The whole state was replaced, so every watcher has missed entries.</summary>
    internal void Restored(ClusterState state)
    {
        lock (guard)
        {
            foreach (var watcher in watchers)
                watcher.Lag(state);
            Wake(state);
        }
    }

    /// <summary>Completes with the first state that the waiter wants: at once if it is the present one.</summary>
    internal async Task<ClusterState> WantedAsync(Func<ClusterState> current, Func<ClusterState, bool> wants, CancellationToken stop)
    {
        while (true)
        {
            stop.ThrowIfCancellationRequested();
            if (current() is var state && wants(state))
                return state;
            var wakeup = new Wakeup();
            using (WakeOn(current, wants, wakeup))
                await wakeup.WaitAsync(stop);
        }
    }

    /// <summary>Signals once, for the present state or for the first one that is wanted before the result is disposed.</summary>
    /// <param name="wants">Called under a lock for each new state, so it has to be quick.</param>
    internal IDisposable WakeOn(Func<ClusterState> current, Func<ClusterState, bool> wants, Wakeup wakeup)
    {
        var waiter = new Waiter(this, wants, wakeup);
        lock (guard)
            waiter.Node = waiters.AddLast(waiter);
        if (wants(current())) // read after the waiter was added, so that no change is missed in between
            wakeup.Set();
        return waiter;
    }

    /// <summary>Changes count from this call on, not from the first read.</summary>
    internal IAsyncEnumerable<StateChange> Subscribe(Func<ClusterState> current, CancellationToken stop)
    {
        lock (guard)
            return ReadAsync(watchers.AddLast(new Watcher(current())), stop, CancellationToken.None);
    }

    private async IAsyncEnumerable<StateChange> ReadAsync(
        LinkedListNode<Watcher> watcher, CancellationToken watch, [EnumeratorCancellation] CancellationToken enumerate)
    {
        using var both = CancellationTokenSource.CreateLinkedTokenSource(watch, enumerate);
        using var cancel = both.Token.UnsafeRegister(_ => Rouse(watcher.Value), null);
        try
        {
            while (true)
            {
                Delivery? next;
                Task? arrival;
                lock (guard)
                {
                    both.Token.ThrowIfCancellationRequested();
                    next = watcher.Value.Take();
                    arrival = next is null ? watcher.Value.Sleep() : null;
                }

                if (next is not var (state, changes, missedSince))
                {
                    await arrival!;
                    continue;
                }

                if (missedSince is not null)
                    yield return new(state, ChangeKind.Updated, null, null) { Lagged = true };
                foreach (var change in missedSince is null ? changes : StateDiff.Between(missedSince, state))
                    yield return new(state, change.Kind, change.Before, change.After);
            }
        }
        finally
        {
            Forget(watcher);
        }
    }

    private void Rouse(Watcher watcher)
    {
        lock (guard)
            watcher.Wake();
    }

    private void Forget<T>(LinkedListNode<T> node)
    {
        lock (guard)
            node.List?.Remove(node);
    }

    private void Wake(ClusterState state)
    {
        for (var next = waiters.First; next is { } waiter;)
        {
            next = waiter.Next;
            if (!waiter.Value.Wants(state))
                continue;
            waiters.Remove(waiter);
            waiter.Value.Wakeup.Set();
        }
    }

    /// <param name="MissedSince">If set, the changes since this state were not buffered.</param>
    private readonly record struct Delivery(ClusterState State, ImmutableArray<ObjectChange> Changes, ClusterState? MissedSince = null);

    private sealed class Waiter(ChangeBroadcast owner, Func<ClusterState, bool> wants, Wakeup wakeup) : IDisposable
    {
        internal Func<ClusterState, bool> Wants => wants;
        internal Wakeup Wakeup => wakeup;
        internal LinkedListNode<Waiter>? Node { get; set; }

        public void Dispose() => owner.Forget(Node!);
    }

    /// <summary>Used under the broadcast's lock.</summary>
    /// <param name="seen">The state after the last delivery.</param>
    private sealed class Watcher(ClusterState seen)
    {
        private readonly Queue<Delivery> buffer = [];
        private ClusterState seen = seen;
        private int changes;
        private TaskCompletionSource? sleeper;

        /// <summary>The newest state while the watcher lags. Nothing is buffered until it has been delivered.</summary>
        private ClusterState? newest;

        internal void Enqueue(Applied applied)
        {
            if (newest is not null || buffer.Count >= BufferedEntries || changes >= BufferedChanges)
            {
                Lag(applied.State);
                return;
            }

            buffer.Enqueue(new(applied.State, applied.Changes));
            changes += applied.Changes.Length;
            Wake();
        }

        internal void Lag(ClusterState state)
        {
            newest = state;
            Wake();
        }

        /// <summary>
        /// The next buffered entry, and after the last one the state that the watcher lags behind; null if there is neither.
        /// </summary>
        internal Delivery? Take()
        {
            if (!buffer.TryDequeue(out var next))
            {
                if (newest is null)
                    return null;
                (next, newest) = (new(newest, [], seen), null);
            }

            changes -= next.Changes.Length;
            seen = next.State;
            return next;
        }

        internal Task Sleep() => (sleeper = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

        internal void Wake()
        {
            sleeper?.SetResult();
            sleeper = null;
        }
    }
}
