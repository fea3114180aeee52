using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Releases;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Cli.Commands.Nodes.Upgrade;

/// <summary>Carries out an <see cref="UpgradePlan"/> while it holds the lease.</summary>
internal sealed class RollingUpgrade(Invocation call, ClusterConnections cluster, ReleaseSource release, UpgradeLease lease)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private readonly TimeProvider time = call.Shell.Time;

    internal async Task RunAsync(UpgradePlan plan, CancellationToken stop)
    {
        using var done = new CancellationTokenSource();
        var renewals = Task.CompletedTask;
        try
        {
            var period = await lease.HoldAsync(stop);
            renewals = lease.RenewAsync(done.Token);
            foreach (var locked in plan.Steps.Select(step => step.Target).Concat(plan.Current).Where(target => target.IsLocked))
            {
                await cluster[locked.Node.Id].UnlockAsync(await ReadUnlockKeyAsync(stop), stop);
                await PrintAsync($"{locked.Name}: is unlocked");
            }

            // A node's deadline follows the new period from its next heartbeat on.
            if (period < UpgradeLabels.HeartbeatPeriod && plan.Steps.Count > 0)
                await Task.Delay(period * 1.5, time, stop);
            foreach (var step in plan.Steps)
                await UpgradeAsync(step.Target, stop);
        }
        finally
        {
            await done.CancelAsync();
            await renewals.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // the renewal before each node reports a lost lease
            await ReleaseAsync();
        }
    }

    private async Task UpgradeAsync(SurveyedNode target, CancellationToken stop)
    {
        if (await WaitUntilSafeAsync(target, stop) is not { } step)
        {
            await PrintAsync($"{target.Name}: already runs this release");
            return;
        }

        var restart = new NodeRestart(call, cluster, step, step.Target.Node.ManagerStatus is null ? "" : await ReadUnlockKeyAsync(stop));
        await lease.HoldAsync(stop);
        await PrintAsync($"{target.Name}: installing {step.File.Name}");

        // A signal must not leave the node locked, or its restart without the long heartbeat period.
        using (stop.Register(() => call.Shell.Error.WriteLine($"Stopping when {target.Name} is back. A second signal stops immediately.")))
            await restart.RunAsync(release, CancellationToken.None);
        var silence = Humanized.Span(TimeSpan.FromMilliseconds(Math.Ceiling(restart.MaxSilence.TotalSeconds * 10) * 100));
        var version = cluster[target.Node.Id].Facts.Version;
        await PrintAsync($"{target.Name}: is back with orch {version}; its daemon was down for at most {silence}");
        stop.ThrowIfCancellationRequested();
    }

    /// <summary>Plans the node again, because a deploy may have begun or a manager failed. Null: the node needs no upgrade.</summary>
    private async Task<UpgradeStep?> WaitUntilSafeAsync(SurveyedNode target, CancellationToken stop)
    {
        var (began, printed) = (time.GetTimestamp(), "");
        while (true)
        {
            string problem;
            try
            {
                var facts = await cluster[target.Node.Id].InspectAsync(stop);
                var state = await cluster.CallAsync(UpgradeState.ReadAsync, stop);
                var node = state.Nodes.FirstOrDefault(node => node.Id == target.Node.Id)
                    ?? throw new CommandException($"{target.Name} has been removed from the cluster: repeat the command");
                var plan = UpgradePlan.Create(state, [new(node, facts) { Login = target.Login }], release.Files, release.Version);
                if (plan.Problems.Count == 0)
                    return plan.Steps is [var step] ? step : null;
                problem = plan.Problems[0];
            }
            catch (Exception away) when (ClusterConnections.IsUnavailable(away))
            {
                problem = away.Message;
            }

            if (time.GetElapsedTime(began) > NodeRestart.Timeout)
                throw new CommandException($"{problem}\nThe upgrade stops before {target.Name}. Fix the cause, and run the command again.");
            if (problem != printed)
                await PrintAsync($"{target.Name}: waiting ({printed = problem})");
            await Task.Delay(PollInterval, time, stop);
        }
    }

    /// <summary>Read before each use, because the key may be rotated during the upgrade. Empty without autolock.</summary>
    private async Task<string> ReadUnlockKeyAsync(CancellationToken stop) =>
        (await cluster.GetAsync<UnlockKeyReply>("/swarm/unlockkey", stop)).UnlockKey;

    /// <summary>Only warns, so that the failure which has ended the upgrade is still reported.</summary>
    private async Task ReleaseAsync()
    {
        try
        {
            await lease.ReleaseAsync(CancellationToken.None);
        }
        catch (Exception failed) when (failed is EngineUnreachableException or EngineException)
        {
            await call.WarnAsync([$"WARNING: the heartbeat period was not restored: {failed.Message}. "
                + "Run the command again to restore it."]);
        }
    }

    private Task PrintAsync(string line) => NodeAddCommand.PrintAsync(call.Shell, line);
}
