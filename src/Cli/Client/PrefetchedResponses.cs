using System.Collections.Concurrent;

namespace Orchestrator.Cli.Client;

/// <param name="Credentials">For a registry, if the daemon has to ask one.</param>
internal sealed record GetRequest(string Path, RegistryHeader? Credentials = null);

/// <summary>
/// Responses to GET requests that a command is about to make one after the other. They are fetched at once, which costs one round trip.
/// Each is used once, and none after a request that may have changed something, unless the command asks to <see cref="Reuse"/> it.
/// </summary>
internal sealed class PrefetchedResponses(TimeProvider time)
{
    /// <summary>For this time after its request, a response saves another request.</summary>
    internal static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(2);

    /// <summary>Each request blocks a thread.</summary>
    private const int MaxRequests = 64;

    private readonly ConcurrentDictionary<GetRequest, Entry> responses = new();

    /// <summary>Keeps the recent responses that are unused, and sends no request for them.</summary>
    internal Task FetchAsync(IEnumerable<GetRequest> requests, Func<GetRequest, BufferedResponse> send, CancellationToken stop)
    {
        foreach (var (request, entry) in responses)
        {
            if (entry.IsSpent || !IsRecent(entry))
                responses.TryRemove(request, out _);
        }

        var now = time.GetTimestamp();
        return Task.WhenAll(requests.Distinct().Where(request => !responses.ContainsKey(request)).Take(MaxRequests).Select(request =>
            Task.Factory.StartNew(
                () => responses[request] = new(send(request), now), stop, TaskCreationOptions.LongRunning, TaskScheduler.Default)));
    }

    /// <summary>Is called for every request. Null: it has to be sent.</summary>
    internal BufferedResponse? Take(HttpMethod method, GetRequest request)
    {
        if (method != HttpMethod.Get)
            Clear();
        if (!responses.TryGetValue(request, out var entry) || entry.IsSpent)
            return null;
        entry.IsSpent = true;
        return entry.Response;
    }

    /// <summary>Provides a recent response once more. The caller knows that its requests since then have not changed the subject.</summary>
    internal void Reuse(GetRequest request)
    {
        if (responses.TryGetValue(request, out var entry))
            entry.IsSpent = !IsRecent(entry);
    }

    internal void Clear()
    {
        foreach (var (_, entry) in responses)
            entry.IsSpent = true;
    }

    private bool IsRecent(Entry entry) => time.GetElapsedTime(entry.RequestedAt) < MaxAge;

    private sealed class Entry(BufferedResponse response, long requestedAt)
    {
        internal BufferedResponse Response => response;

        internal long RequestedAt => requestedAt;

        internal bool IsSpent { get; set; }
    }
}
