using System.Diagnostics.CodeAnalysis;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>A map of objects by name, in which a lookup waits briefly for an object that does not exist yet.</summary>
internal sealed class AwaitableMap<T>(TimeProvider time)
    where T : class
{
    /// <summary>The maximum time that a lookup waits.</summary>
    internal static TimeSpan WaitTimeout { get; } = TimeSpan.FromSeconds(10);

    private readonly Lock gate = new();
    private readonly Dictionary<string, Entry> entries = new(StringComparer.Ordinal);

    /// <summary>The number of names that exist or are waited for.</summary>
    internal int Count
    {
        get
        {
            lock (gate)
                return entries.Count;
        }
    }

    /// <summary>The objects that have been added and not removed.</summary>
    internal IReadOnlyList<T> All
    {
        get
        {
            lock (gate)
                return [.. entries.Values.Select(p => p.Arrival.Task).Where(t => t.IsCompletedSuccessfully).Select(t => t.Result)];
        }
    }

    /// <summary>Returns false if the name exists already.</summary>
    internal bool TryAdd(string name, T value)
    {
        lock (gate)
            return EntryFor(name).Arrival.TrySetResult(value);
    }

    internal bool Has(string name)
    {
        lock (gate)
            return entries.TryGetValue(name, out var entry) && entry.Arrival.Task.IsCompleted;
    }

    internal bool TryRemove(string name, [NotNullWhen(true)] out T? value)
    {
        lock (gate)
        {
            value = entries.GetValueOrDefault(name)?.Arrival.Task is { IsCompletedSuccessfully: true } arrived ? arrived.Result : null;
            return value is not null && entries.Remove(name);
        }
    }

    /// <summary>Null: nobody has added the name while the caller waited.</summary>
    internal async Task<T?> FindAsync(string name, CancellationToken stop)
    {
        Entry entry;
        lock (gate)
        {
            entry = EntryFor(name);
            entry.Waiting++;
        }
        try
        {
            return await entry.Arrival.Task.WaitAsync(WaitTimeout, time, stop);
        }
        catch (TimeoutException)
        {
            return null;
        }
        finally
        {
            GiveUp(name, entry);
        }
    }

    private void GiveUp(string name, Entry entry)
    {
        lock (gate)
        {
            if (--entry.Waiting == 0 && !entry.Arrival.Task.IsCompleted)
                entries.Remove(name);
        }
    }

    private Entry EntryFor(string name) => entries.TryGetValue(name, out var entry) ? entry : entries[name] = new();

    private sealed class Entry
    {
        internal TaskCompletionSource<T> Arrival { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal int Waiting { get; set; }
    }
}
