using Orchestrator.Cli.Commands.Nodes.Hosts;

namespace Orchestrator.Cli.Commands.Nodes.Restarts;

/// <summary>A wait before or after a node's restart, which prints what it waits for.</summary>
internal sealed class RestartWait(Invocation call, SurveyedNode target, TimeSpan timeout)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <summary>The time for which nothing may be missing before the wait ends.</summary>
    internal TimeSpan SettleTime { get; init; }

    /// <summary>For work that a signal must not interrupt.</summary>
    internal static CancellationTokenRegistration AnnounceLateStop(Invocation call, SurveyedNode target, CancellationToken stop) =>
        stop.Register(() => call.Shell.Error.WriteLine($"Stopping when {target.Name} is back. A second signal stops immediately."));

    /// <summary>Returns null once nothing is missing, and after the timeout a line for each thing that is.</summary>
    internal async Task<string?> UntilAsync(Func<Task<IReadOnlyList<string>>> listMissing, CancellationToken stop)
    {
        var time = call.Shell.Time;
        var (began, printed) = (time.GetTimestamp(), new HashSet<string>(StringComparer.Ordinal));
        for (long? completeSince = null; ; await Task.Delay(PollInterval, time, stop))
        {
            var missing = await ListAsync(listMissing);
            completeSince = missing.Count == 0 ? completeSince ?? time.GetTimestamp() : null;
            if (completeSince is { } since)
            {
                if (time.GetElapsedTime(since) >= SettleTime)
                    return null;
            }
            else if (time.GetElapsedTime(began) > timeout)
            {
                return RestartFlags.JoinLines(missing);
            }
            else if (printed.Add(missing[0]))
            {
                await NodeAddCommand.PrintAsync(call.Shell, $"{target.Name}: waiting ({missing[0]})");
            }
        }
    }

    private static async Task<IReadOnlyList<string>> ListAsync(Func<Task<IReadOnlyList<string>>> listMissing)
    {
        try
        {
            return await listMissing();
        }
        catch (Exception away) when (ClusterConnections.IsUnavailable(away))
        {
            return [away.Message];
        }
    }
}
