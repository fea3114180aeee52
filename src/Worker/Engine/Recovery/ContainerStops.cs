using Orchestrator.Runtime;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Worker.Engine.Recovery;

/// <summary>Stops containers without a daemon as <c>orch stop</c> does: each with its own signal and its own grace period.</summary>
internal static class ContainerStops
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// Returns when every container has ended or has had its time. The containers that still run are for the caller to kill.
    /// </summary>
    /// <param name="records">The folder with the containers' records.</param>
    internal static async Task RunAsync(IRuntime runtime, string records, TimeProvider time, CancellationToken stop)
    {
        var began = time.GetTimestamp();
        var waits = new Dictionary<string, TimeSpan>(StringComparer.Ordinal);
        foreach (var container in (await runtime.ListAsync(stop)).Where(c => c.Exit is null))
        {
            var (signal, grace) = Read(records, container.Id);
            try
            {
                await runtime.SignalAsync(container.Id, signal, stop);
                if (container.Paused)
                    await runtime.ResumeAsync(container.Id, stop); // a frozen process handles no signal
                waits[container.Id] = grace;
            }
            catch (RuntimeException)
            {
                // It ended in the meantime, or cannot be stopped by a signal and will be killed.
            }
        }

        while (waits.Count > 0)
        {
            var running = (await runtime.ListAsync(stop)).Where(c => c.Exit is null).Select(c => c.Id).ToHashSet(StringComparer.Ordinal);
            foreach (var id in waits.Where(w => !running.Contains(w.Key) || time.GetElapsedTime(began) >= w.Value).Select(w => w.Key)
                .ToList())
                waits.Remove(id);
            if (waits.Count > 0)
                await Task.Delay(PollInterval, time, stop);
        }
    }

    /// <summary>A container without a readable record, such as a build step's, gets the defaults.</summary>
    private static (int Signal, TimeSpan Grace) Read(string records, string id)
    {
        StoredContainer? stored;
        try
        {
            stored = new ContainerDirectory(records, id).ReadContainer();
        }
        catch (InvalidDataException)
        {
            stored = null; // the next daemon reports the damage
        }
        var grace = stored?.Config.StopTimeout switch
        {
            null => ContainerSupervisor.DefaultGrace,
            < 0 => TimeSpan.MaxValue, // no limit, as in docker
            { } seconds => TimeSpan.FromSeconds(seconds),
        };
        return (Signals.Parse(stored?.Config.StopSignal ?? "") ?? Signals.Terminate, grace);
    }
}
