using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Nodes.Restarts;
using Orchestrator.Cli.Commands.Releases;
using Orchestrator.Cli.Output;

namespace Orchestrator.Cli.Commands.Nodes.Upgrade;

/// <summary>Installs the release on one node, unlocks its manager, and waits until the node is back.</summary>
/// <param name="unlockKey">Empty without autolock.</param>
internal sealed class NodeRestart(Invocation call, ClusterConnections cluster, UpgradeStep step, string unlockKey)
{
    internal static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly NodeConnection node = cluster[step.Target.Node.Id];
    private readonly TimeProvider time = call.Shell.Time;
    private long lastResponse = call.Shell.Time.GetTimestamp();
    private long installEnded;
    private string? installFailure;
    private bool isInstalled;

    /// <summary>The longest time between two responses of the daemon, which is at least the time for which it was away.</summary>
    internal TimeSpan MaxSilence { get; private set; }

    /// <summary>Polls ever less often while the daemon is away, because each attempt starts a program there.</summary>
    private TimeSpan NextDelay => PollInterval * Math.Min(1 + (time.GetElapsedTime(lastResponse).TotalSeconds / 2), 20);

    /// <exception cref="CommandException">The node has not been upgraded, or is not back. The message says what to do.</exception>
    internal async Task RunAsync(ReleaseSource release, CancellationToken stop)
    {
        await HostInstaller.UploadAsync(node.Host, release, step.File, stop);
        var before = await NodeObservation.ReadAsync(cluster, step.Target.Node.Id, stop);
        lastResponse = time.GetTimestamp();
        await InstallAsync(stop);
        installEnded = time.GetTimestamp();
        for (var backSince = installEnded; ; await Task.Delay(NextDelay, time, stop))
        {
            if (await FindMissingAsync(before, release, stop) is not { } missing)
            {
                if (time.GetElapsedTime(backSince) >= NodeReturnPlan.SettleTime)
                    return;
            }
            else
            {
                backSince = time.GetElapsedTime(installEnded) < Timeout ? time.GetTimestamp() : throw NotBack(missing);
            }
        }
    }

    /// <summary>Polls the daemon during the installation: apt runs long after the restart, and the unlock must not wait.</summary>
    private async Task InstallAsync(CancellationToken stop)
    {
        using var cancel = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Task installation = HostInstaller.InstallUploadAsync(node.Host, step.File, cancel.Token);
        try
        {
            while (!installation.IsCompleted)
            {
                if (await ProbeAsync(stop) is { } silent && time.GetElapsedTime(lastResponse) > Timeout)
                    throw NotBack(silent);
                await Task.WhenAny(installation, Task.Delay(NextDelay, time, stop));
            }
        }
        catch
        {
            await cancel.CancelAsync();
            await installation.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        try
        {
            await installation;
        }
        catch (CommandException failed)
        {
            // An installation outlives its connection, so only the host can say how it has ended.
            installFailure = failed.Message;
        }
    }

    /// <inheritdoc cref="NodeConnection.ProbeAsync"/>
    private async Task<string?> ProbeAsync(CancellationToken stop)
    {
        if (await node.ProbeAsync(unlockKey, stop) is { } unusable)
            return unusable;
        var silence = time.GetElapsedTime(lastResponse);
        (lastResponse, MaxSilence) = (time.GetTimestamp(), silence > MaxSilence ? silence : MaxSilence);
        return null;
    }

    private async Task<string?> FindMissingAsync(NodeObservation before, ReleaseSource release, CancellationToken stop)
    {
        if ((await ProbeAsync(stop) ?? await CheckProgramAsync(release, stop)) is { } missing)
            return missing;
        try
        {
            var now = await NodeObservation.ReadAsync(cluster, step.Target.Node.Id, stop);
            return NodeReturnPlan.FindMissing(before, now, node.Facts.Version);
        }
        catch (Exception away) when (ClusterConnections.IsUnavailable(away))
        {
            return away.Message;
        }
        finally
        {
            lastResponse = time.GetTimestamp(); // the calls above are no silence
        }
    }

    private async Task<string?> CheckProgramAsync(ReleaseSource release, CancellationToken stop)
    {
        if (isInstalled)
            return null;
        try
        {
            await node.InspectAsync(stop);
        }
        catch (CommandException unreachable)
        {
            return unreachable.Message;
        }

        lastResponse = time.GetTimestamp();
        if (node.Facts.IsInstalling)
            return "the installation has not finished";
        isInstalled = PackagePlan.Create(release.Files, node.Facts).IsRunning;
        if (isInstalled)
            return null;
        if (installFailure is null || !node.Facts.Active)
            return "its daemon does not run the new program";

        // The host may still be unpacking the end of the upload, and takes its lock only then.
        return time.GetElapsedTime(installEnded) < NodeReturnPlan.SettleTime ? "the installation has failed" : throw new CommandException(
            $"{installFailure}\n{step.Target.Name} is not upgraded, and the upgrade stops here. Fix the cause, and run the command again.");
    }

    private CommandException NotBack(string missing) => new(
        (installFailure is null ? "" : installFailure + "\n")
        + $"{step.Target.Name} is not back after {Humanized.Span(Timeout)}: {missing}\n"
          + $"The upgrade stops here. On {node.Host.Name}, 'journalctl -u orch' shows why. While its daemon is down, the cluster treats "
          + "the node as lost. When 'orch node ls' shows it as ready, run the command again.");
}
