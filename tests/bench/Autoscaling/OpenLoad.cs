using System.Diagnostics;

namespace Orchestrator.Tests.Bench.Autoscaling;

/// <summary>Sends requests at a rate, however long their responses take. Its end waits for those that are open.</summary>
internal sealed class OpenLoad : IAsyncDisposable
{
    private readonly PeriodicTimer timer = new(TimeSpan.FromMilliseconds(10), TimeProvider.System);
    private readonly Task sending;

    internal OpenLoad(Func<Task> request) => sending = SendAsync(request);

    /// <summary>Requests a second.</summary>
    internal int Rate { get; set; }

    public async ValueTask DisposeAsync()
    {
        timer.Dispose();
        await sending;
    }

    private async Task SendAsync(Func<Task> request)
    {
        var (open, due, last) = (new List<Task>(), 0.0, Stopwatch.GetTimestamp());
        while (await timer.WaitForNextTickAsync())
        {
            var now = Stopwatch.GetTimestamp();
            (due, last) = (due + (Stopwatch.GetElapsedTime(last, now).TotalSeconds * Rate), now);
            open.RemoveAll(task => task.IsCompletedSuccessfully);
            for (; due >= 1; due--)
                open.Add(request());
        }

        await Task.WhenAll(open);
    }
}
