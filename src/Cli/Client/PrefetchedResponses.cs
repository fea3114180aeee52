using System.Collections.Concurrent;

namespace Orchestrator.Cli.Client;

/// <param name="Credentials">For a registry, if the daemon has to ask one.</param>
internal sealed record GetRequest(string Path, RegistryHeader? Credentials = null);

/// <summary>
/// Responses to GET requests that a command is about to make one after the other. They are fetched at once, which costs one round trip.
/// Each is used once, and none after a request that may have changed something.
/// </summary>
internal sealed class PrefetchedResponses
{
    /// <summary>Each request blocks a thread.</summary>
    private const int MaxRequests = 64;

    private readonly ConcurrentDictionary<GetRequest, BufferedResponse> responses = new();

    internal Task FetchAsync(IEnumerable<GetRequest> requests, Func<GetRequest, BufferedResponse> send, CancellationToken stop)
    {
        responses.Clear();
        return Task.WhenAll(requests.Distinct().Take(MaxRequests).Select(request =>
            Task.Factory.StartNew(() => responses[request] = send(request), stop, TaskCreationOptions.LongRunning, TaskScheduler.Default)));
    }

    /// <summary>Is called for every request. Null: it has to be sent.</summary>
    internal BufferedResponse? Take(HttpMethod method, GetRequest request)
    {
        if (method != HttpMethod.Get)
            responses.Clear();
        return responses.TryRemove(request, out var response) ? response : null;
    }

    internal void Clear() => responses.Clear();
}
