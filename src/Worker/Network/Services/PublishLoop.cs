using System.Threading.Channels;

namespace Orchestrator.Worker.Network.Services;

/// <summary>
/// Applies service tables one after another. Takes all waiting requests, applies the newest table once, and completes all of them.
/// </summary>
internal sealed class PublishLoop : IAsyncDisposable
{
    private readonly Channel<Request> requests = Channel.CreateUnbounded<Request>(new() { SingleReader = true });
    private readonly Func<ServiceTable?, Task<ServiceTableResult>> publish;
    private readonly Func<Task> pause;
    private readonly Task loop;

    /// <param name="publish">Applies a table; null: the one in force again, because containers have changed.</param>
    /// <param name="pause">Lets more requests gather, if some have arrived during a publication.</param>
    internal PublishLoop(Func<ServiceTable?, Task<ServiceTableResult>> publish, Func<Task> pause)
    {
        (this.publish, this.pause) = (publish, pause);
        loop = RunAsync();
    }

    private sealed record Request(ServiceTable? Table, TaskCompletionSource<ServiceTableResult> Done);

    internal Task<ServiceTableResult> PublishAsync(ServiceTable? table, CancellationToken stop)
    {
        var request = new Request(table, new TaskCompletionSource<ServiceTableResult>(TaskCreationOptions.RunContinuationsAsynchronously));
        return requests.Writer.TryWrite(request)
            ? request.Done.Task.WaitAsync(stop)
            : throw new ObjectDisposedException(nameof(PublishLoop));
    }

    /// <summary>Finishes the waiting requests.</summary>
    public async ValueTask DisposeAsync()
    {
        requests.Writer.TryComplete();
        await loop;
    }

    private async Task RunAsync()
    {
        while (await requests.Reader.WaitToReadAsync())
        {
            var waiting = new List<Request>();
            while (requests.Reader.TryRead(out var request))
                waiting.Add(request);
            try
            {
                var newest = waiting.Select(request => request.Table).OfType<ServiceTable>().MaxBy(table => table.Version);
                var result = await publish(newest);
                waiting.ForEach(request => request.Done.SetResult(result));
            }
            catch (Exception error)
            {
                waiting.ForEach(request => request.Done.SetException(error));
            }

            if (requests.Reader.TryPeek(out _))
                await pause();
        }
    }
}
