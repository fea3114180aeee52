using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;

namespace Orchestrator.Manager.Api;

/// <summary>Runs the API's expensive plans one at a time, so that readers take one CPU of a manager at most.</summary>
internal sealed class PlanGate(TimeProvider time)
{
    private static readonly TimeSpan QueueTimeout = TimeSpan.FromSeconds(30);

    private readonly AsyncLock running = new();

    internal async Task<T> RunAsync<T>(Func<Task<T>> plan, CancellationToken stop)
    {
        using (await AcquireAsync(stop))
            return await plan();
    }

    private async Task<IDisposable> AcquireAsync(CancellationToken stop)
    {
        using var deadline = new Deadline(QueueTimeout, time, stop);
        try
        {
            return await running.AcquireAsync(deadline.Token);
        }
        catch (OperationCanceledException) when (deadline.HasPassed)
        {
            throw new ApiException(503, "this manager is busy with other dry runs: try again, or ask another manager");
        }
    }
}
