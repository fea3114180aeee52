using System.Collections.Concurrent;

namespace Orchestrator.Tests.Acceptance.Library;

/// <summary>A client that repeats a request until it is stopped, and records the responses and the failures.</summary>
internal sealed class Repeater : IAsyncDisposable
{
    private readonly ConcurrentQueue<(DateTimeOffset At, string Text)> responses = new();
    private readonly ConcurrentQueue<string> failures = new();
    private readonly Task loops;
    private volatile bool isStopped;
    private int attempts;

    /// <param name="request">Receives the number of the attempt, and fails with an exception.</param>
    /// <param name="pause">The seconds after each request.</param>
    /// <param name="connections">The number of requests at a time.</param>
    internal Repeater(Func<int, Task<string>> request, double pause = 0.1, int connections = 1) =>
        loops = Task.WhenAll(Enumerable.Range(0, connections).Select(_ => RepeatAsync(request, pause)));

    internal string Name { get; init; } = "client";

    internal IReadOnlyList<string> Responses => [.. responses.Select(response => response.Text)];

    internal IReadOnlyList<string> Failures => [.. failures];

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    /// <summary>Runs the change between responses to each client, and stops the clients. No request may fail.</summary>
    internal static async Task NoneFailsAsync(IReadOnlyList<Repeater> clients, Func<Task> change)
    {
        try
        {
            await Task.WhenAll(clients.Select(client => client.ProgressAsync()));
            await change();
            await Wait.SecondsAsync(2);
            await Task.WhenAll(clients.Select(client => client.ProgressAsync()));
        }
        finally
        {
            await Task.WhenAll(clients.Select(client => client.StopAsync()));
        }
        Assert.True(clients.All(client => client.failures.IsEmpty), string.Join('\n', clients));
    }

    /// <summary>Waits for ten more responses.</summary>
    internal Task ProgressAsync()
    {
        var wanted = responses.Count + 10;
        return Shell.EventuallyAsync("a client's progress", () => Task.FromResult(this), _ => responses.Count >= wanted, Wait.Timeout);
    }

    /// <summary>Requests that have begun come to their end, and count.</summary>
    internal Task StopAsync()
    {
        isStopped = true;
        return loops;
    }

    public async ValueTask DisposeAsync() => await StopAsync();

    public override string ToString()
    {
        var gap = responses.Zip(responses.Skip(1), (first, next) => (next.At - first.At).TotalSeconds).DefaultIfEmpty().Max();
        return $"{Name}: {failures.Count} of {attempts} requests failed, at most {gap:F1} s between responses"
            + string.Concat(failures.TakeLast(3).Select(failure => $"\n  {failure}"));
    }

    private async Task RepeatAsync(Func<int, Task<string>> request, double pause)
    {
        while (!isStopped)
        {
            var text = "";
            if (await Wait.FailureAsync(async () => text = await request(Interlocked.Increment(ref attempts))) is { } failure)
                failures.Enqueue($"{Now:HH:mm:ss.fff} {failure.Message}");
            else
                responses.Enqueue((Now, text));
            await Wait.SecondsAsync(pause);
        }
    }
}
