using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Network;

namespace Orchestrator.Worker.Agent;

/// <summary>
/// Drains a task's connections: gives the existing ones time to get their responses after new ones have stopped arriving.
/// </summary>
internal static class ConnectionDrain
{
    private static readonly TimeSpan Check = TimeSpan.FromMilliseconds(10);

    /// <param name="addresses">The addresses at which others reach the task.</param>
    internal static async Task RunAsync(
        TaskRunnerServices services, TaskAssignment task, IReadOnlyCollection<string> addresses, CancellationToken stop)
    {
        var (time, options) = (services.Time, services.Options);
        var began = time.GetTimestamp();
        await Task.Delay(services.Backends.WereNamed(addresses) ? options.NameMemory : options.ShortestDrain, time, stop);
        while (time.GetElapsedTime(began) < MostFor(await services.Executor.ReadClientsAsync(task, stop), options))
            await Task.Delay(Check, time, stop);
    }

    private static TimeSpan MostFor(ServedClients clients, AgentOptions options) => clients switch
    {
        ServedClients.Waiting => options.LongestAnswer,
        ServedClients.Connected => options.Drain,
        _ => TimeSpan.Zero,
    };
}
