namespace Orchestrator.Server.Import.Transfer;

/// <summary>Runs calls to several daemons at once. The client's calls block, so each needs a thread of the pool.</summary>
internal static class Concurrent
{
    /// <summary>Below the 10 connections that an ssh server lets authenticate at once by default.</summary>
    private const int MaxCalls = 8;

    /// <summary>Ends when all calls have ended, also after a failure, so that no call outlives the cleanup.</summary>
    internal static async Task<IReadOnlyList<TResult>> MapAsync<T, TResult>(IEnumerable<T> items, Func<T, Task<TResult>> call)
    {
        using var slots = new SemaphoreSlim(MaxCalls);
        return await Task.WhenAll(items.Select(item => Task.Run(async () =>
        {
            await slots.WaitAsync(CancellationToken.None);
            try
            {
                return await call(item);
            }
            finally
            {
                slots.Release();
            }
        })));
    }

    /// <inheritdoc cref="MapAsync"/>
    internal static Task EachAsync<T>(IEnumerable<T> items, Func<T, Task> call) => MapAsync(items, async item =>
    {
        await call(item);
        return true;
    });
}
