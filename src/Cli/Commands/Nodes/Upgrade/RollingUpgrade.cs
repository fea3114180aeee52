using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Nodes.Restarts;
using Orchestrator.Cli.Commands.Releases;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Cli.Commands.Nodes.Upgrade;

/// <summary>Carries out an <see cref="UpgradePlan"/> while it holds the lease.</summary>
internal sealed class RollingUpgrade(Invocation call, ClusterConnections cluster, ReleaseSource release, RestartLease lease)
{
    private readonly TimeProvider time = call.Shell.Time;

    internal Task RunAsync(UpgradePlan plan, CancellationToken stop) => lease.RunAsync(async period =>
    {
        await cluster.UnlockAsync(plan.Steps.Select(step => step.Target).Concat(plan.Current), stop);

        // A node's deadline follows the new period from its next heartbeat on.
        if (period < UpgradeLabels.HeartbeatPeriod && plan.Steps.Count > 0)
            await Task.Delay(period * 1.5, time, stop);
        foreach (var step in plan.Steps)
            await UpgradeAsync(step.Target, stop);
    }, stop);

    private async Task UpgradeAsync(SurveyedNode target, CancellationToken stop)
    {
        if (await WaitUntilSafeAsync(target, stop) is not { } step)
        {
            await PrintAsync($"{target.Name}: already runs this release");
            return;
        }

        var restart = new NodeRestart(call, cluster, step, await cluster.ReadUnlockKeyAsync(step.Target, stop));
        await lease.HoldAsync(stop);
        await PrintAsync($"{target.Name}: installing {step.File.Name}");

        // A signal must not leave the node locked, or its restart without the long heartbeat period.
        using (RestartWait.AnnounceLateStop(call, target, stop))
            await restart.RunAsync(release, CancellationToken.None);
        var silence = Humanized.Span(TimeSpan.FromMilliseconds(Math.Ceiling(restart.MaxSilence.TotalSeconds * 10) * 100));
        var version = cluster[target.Node.Id].Facts.Version;
        await PrintAsync($"{target.Name}: is back with orch {version}; its daemon was down for at most {silence}");
        stop.ThrowIfCancellationRequested();
    }

    /// <summary>Plans the node again, because a deploy may have begun or a manager failed. Null: the node needs no upgrade.</summary>
    private async Task<UpgradeStep?> WaitUntilSafeAsync(SurveyedNode target, CancellationToken stop)
    {
        UpgradeStep? step = null;
        var problem = await new RestartWait(call, target, NodeRestart.Timeout).UntilAsync(async () =>
        {
            var (state, now) = await cluster.SurveyAgainAsync(target, stop);
            var plan = UpgradePlan.Create(state, [now], release.Files, release.Version);
            step = plan.Steps is [var only] ? only : null;
            return plan.Problems;
        }, stop);
        return problem is null
            ? step
            : throw new CommandException($"{problem}\nThe upgrade stops before {target.Name}. Fix the cause, and run the command again.");
    }

    private Task PrintAsync(string line) => NodeAddCommand.PrintAsync(call.Shell, line);
}
