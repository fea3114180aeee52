using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Network;

namespace Orchestrator.Worker.Agent.Tasks;

/// <summary>
/// Drains a task's connections: gives the existing ones time to get their responses after new ones have stopped arriving.
/// </summary>
internal static class ConnectionDrain
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    /// <param name="addresses">The addresses at which others reach the task.</param>
    internal static async Task RunAsync(
        TaskRunnerServices services, TaskAssignment task, IReadOnlyCollection<string> addresses, CancellationToken stop)
    {
        var (time, options) = (services.Time, services.Options);
        if (task.RoutePorts is not null)
            await WaitForProxyAsync(services, stop);
        var began = time.GetTimestamp();
        await Task.Delay(services.Backends.WereInDns(addresses) ? options.DnsDrainDelay : options.MinDrainDelay, time, stop);

        // The task must get its stop signal also if its network namespace has been unmounted.
        await services.Work.TryAsync("reading a task's connections", async () =>
        {
            while (time.GetElapsedTime(began) < TimeoutFor(await services.Executor.ReadClientsAsync(task, stop), options))
                await Task.Delay(PollInterval, time, stop);
        }, stop);
    }

    /// <summary>The managers have waited for the proxies of the other nodes. One that hangs must not keep the task for ever.</summary>
    private static async Task WaitForProxyAsync(TaskRunnerServices services, CancellationToken stop)
    {
        await services.Routes.Settled.WaitAsync(services.Options.BusyDrainTimeout * 2, services.Time, stop)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        stop.ThrowIfCancellationRequested();
    }

    private static TimeSpan TimeoutFor(ClientActivity clients, AgentOptions options) => clients switch
    {
        ClientActivity.Waiting => options.BusyDrainTimeout,
        ClientActivity.Connected => options.IdleDrainTimeout,
        _ => TimeSpan.Zero,
    };
}
