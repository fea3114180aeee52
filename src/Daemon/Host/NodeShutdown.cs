using Orchestrator.Shared.Hosting;
using Orchestrator.Worker;

namespace Orchestrator.Daemon.Host;

/// <summary>The daemon's part of <c>orch system shutdown</c>.</summary>
internal static class NodeShutdown
{
    /// <summary>The daemon's exit code afterwards. The unit names it, so that systemd does not start the daemon again.</summary>
    internal const int ExitCode = 100;

    private static readonly TimeSpan NoticeInterval = TimeSpan.FromSeconds(20);

    /// <param name="notify">Sends a state to the service manager, whose timeout a grace period may exceed.</param>
    internal static async Task RunAsync(WorkerHost worker, Action<string> notify, LoopServices loop, CancellationToken stop)
    {
        var extension = FormattableString.Invariant($"EXTEND_TIMEOUT_USEC={(NoticeInterval * 6).TotalMicroseconds:F0}");
        await using var notices = loop.Time.CreateTimer(_ => notify(extension), null, TimeSpan.Zero, NoticeInterval);
        worker.OwnedVolumes.KeepsSources = true;
        try
        {
            await worker.EndOneOffsAsync(stop); // they would hold up the moves of their volumes
            loop.Log.ShuttingDown("handing tasks and volumes over to other nodes");
            await worker.Stop.HandOverForShutdownAsync(stop);
            loop.Log.ShuttingDown("stopping the remaining tasks");
            await worker.Stop.StopTasksAsync(stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            loop.Log.ShuttingDown("cut short by a signal");
        }
    }
}
