using Microsoft.Extensions.Logging;
using Orchestrator.Daemon.Settings;
using Orchestrator.Linux;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.Backups.Api;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Daemon.Backups;

/// <summary>
/// Makes backups into a folder while this node is a manager. The folder itself says when the next one is due, so a restart changes nothing,
/// and a folder that was emptied gets a backup at once.
/// </summary>
/// <param name="manager">The manager on this node; null while the node is a worker or in no swarm, which makes no backups.</param>
internal sealed class BackupLoop(BackupOptions options, Func<RunningManager?> manager, TimeProvider time, ILogger log)
{
    /// <summary>The interval at which the loop checks whether this node is a manager, and retries a failed backup.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMinutes(1);

    private volatile BackupReport report = new();

    /// <summary>For <c>orch info</c> and the health response.</summary>
    internal BackupReport Report => report;

    internal async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            if (manager() is { Cluster.Current.IsPaused: false } running)
                await TryAsync(running, stop);
            else
                report = new();
            var wait = report.Newest + options.Every - time.GetUtcNow();
            await Task.Delay(report.Problem.Length == 0 && wait > PollInterval ? wait.Value.Clamp().RoundedUp() : PollInterval, time, stop);
        }
    }

    private static string Host => Environment.MachineName;

    private BackupFolderPlan Plan(DateTimeOffset now) =>
        BackupFolderPlan.Create(Directory.EnumerateFiles(options.Folder).Select(Path.GetFileName)!, Host, options.Keep, now);

    private async Task TryAsync(RunningManager running, CancellationToken stop)
    {
        try
        {
            var now = time.GetUtcNow();
            var plan = Plan(now);
            if (plan.Newest is not { } newest || newest + options.Every <= now)
            {
                var path = Path.Combine(options.Folder, BackupFolderPlan.NameOf(Host, now));
                var backup = await SwarmBackup.MakeAsync(running, options.Secret(), now, stop);
                AtomicFile.Replace(path, backup, AtomicFile.OwnerOnly, BackupFolderPlan.UnfinishedSuffix);
                FileOps.SyncDirectory(options.Folder);
                log.BackedUp(path, backup.Length);
                plan = Plan(now);
            }

            foreach (var old in plan.Remove)
                File.Delete(Path.Combine(options.Folder, old));
            report = new() { Newest = plan.Newest };
        }
        catch (Exception failure) when (failure is BackupException or ClusterUnavailableException or IOException
            or UnauthorizedAccessException)
        {
            if (report.Problem != failure.Message)
                log.BackupFailed(options.Folder, failure.Message);
            report = report with { Problem = failure.Message };
        }
    }
}
