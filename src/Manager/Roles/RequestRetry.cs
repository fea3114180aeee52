using Polly;

namespace Orchestrator.Manager.Roles;

/// <summary>Retries a request to the managers until it succeeds.</summary>
/// <param name="passes">The failures after which the request is repeated.</param>
internal sealed class RequestRetry(TimeSpan pause, TimeProvider time, PredicateBuilder<object> passes)
{
    /// <param name="onFailure">Receives each failure after which the request is repeated.</param>
    internal async Task RunAsync(Func<CancellationToken, Task> request, Action<Exception> onFailure, CancellationToken stop)
    {
        var pipeline = new ResiliencePipelineBuilder { TimeProvider = time }
            .AddRetry(new()
            {
                ShouldHandle = passes,
                MaxRetryAttempts = int.MaxValue,
                Delay = pause,
                OnRetry = a =>
                {
                    onFailure(a.Outcome.Exception!);
                    return ValueTask.CompletedTask;
                },
            })
            .Build();
        // The simulation replays this on one thread.
        var context = ResilienceContextPool.Shared.Get(continueOnCapturedContext: true, stop);
        try
        {
            await pipeline.ExecuteAsync(async c => await request(c.CancellationToken), context);
        }
        finally
        {
            ResilienceContextPool.Shared.Return(context);
        }
    }
}
