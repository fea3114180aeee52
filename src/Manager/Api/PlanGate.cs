using System.Threading.Channels;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;

namespace Orchestrator.Manager.Api;

/// <summary>Runs the API's expensive plans one at a time, so that readers take one CPU of a manager at most.</summary>
internal sealed class PlanGate(TimeProvider time)
{
    private static readonly TimeSpan QueueTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Holds an item while a plan runs. Writers wait in their order.</summary>
    private readonly Channel<bool> running = Channel.CreateBounded<bool>(1);

    internal async Task<T> RunAsync<T>(Func<Task<T>> plan, CancellationToken stop)
    {
        using var deadline = new Deadline(QueueTimeout, time, stop);
        try
        {
            await running.Writer.WriteAsync(true, deadline.Token);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw new ApiException(503, "this manager is busy with other previews: try again, or ask another manager");
        }

        try
        {
            return await plan();
        }
        finally
        {
            running.Reader.TryRead(out _);
        }
    }
}
