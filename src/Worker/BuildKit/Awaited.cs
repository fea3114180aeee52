using System.Diagnostics.CodeAnalysis;

namespace Orchestrator.Worker.BuildKit;

/// <summary>A map of objects by name, in which a lookup waits briefly for an object that does not exist yet.</summary>
internal sealed class Awaited<T>(TimeProvider time)
    where T : class
{
    /// <summary>The maximum time that a lookup waits.</summary>
    internal static TimeSpan Patience { get; } = TimeSpan.FromSeconds(10);

    private readonly Lock gate = new();
    private readonly Dictionary<string, Place> places = new(StringComparer.Ordinal);

    /// <summary>The number of names that exist or are waited for.</summary>
    internal int Count
    {
        get
        {
            lock (gate)
                return places.Count;
        }
    }

    /// <summary>The objects that have been added and not removed.</summary>
    internal IReadOnlyList<T> All
    {
        get
        {
            lock (gate)
                return [.. places.Values.Select(p => p.Arrival.Task).Where(t => t.IsCompletedSuccessfully).Select(t => t.Result)];
        }
    }

    /// <summary>Returns false if the name exists already.</summary>
    internal bool TryAdd(string name, T value)
    {
        lock (gate)
            return PlaceOf(name).Arrival.TrySetResult(value);
    }

    internal bool Has(string name)
    {
        lock (gate)
            return places.TryGetValue(name, out var place) && place.Arrival.Task.IsCompleted;
    }

    internal bool TryRemove(string name, [NotNullWhen(true)] out T? value)
    {
        lock (gate)
        {
            value = places.GetValueOrDefault(name)?.Arrival.Task is { IsCompletedSuccessfully: true } arrived ? arrived.Result : null;
            return value is not null && places.Remove(name);
        }
    }

    /// <summary>Null: nobody has added the name while the caller waited.</summary>
    internal async Task<T?> FindAsync(string name, CancellationToken stop)
    {
        Place place;
        lock (gate)
        {
            place = PlaceOf(name);
            place.Waiting++;
        }
        try
        {
            return await place.Arrival.Task.WaitAsync(Patience, time, stop);
        }
        catch (TimeoutException)
        {
            return null;
        }
        finally
        {
            GiveUp(name, place);
        }
    }

    private void GiveUp(string name, Place place)
    {
        lock (gate)
        {
            if (--place.Waiting == 0 && !place.Arrival.Task.IsCompleted)
                places.Remove(name);
        }
    }

    private Place PlaceOf(string name) => places.TryGetValue(name, out var place) ? place : places[name] = new();

    private sealed class Place
    {
        internal TaskCompletionSource<T> Arrival { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal int Waiting { get; set; }
    }
}
