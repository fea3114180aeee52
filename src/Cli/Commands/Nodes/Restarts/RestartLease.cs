using System.Security.Cryptography;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Cli.Commands.Nodes.Restarts;

/// <summary>
/// The right to restart nodes, which one upgrade or reboot of a cluster has at a time (<see cref="UpgradeLabels"/>). No clocks are
/// compared: a lease has ended when an observer has seen no renewal for its duration.
/// </summary>
/// <param name="abandoned">An interrupted command's lease, which this command takes over; null if no lease was left.</param>
internal sealed class RestartLease(Invocation call, ClusterConnections cluster, RestartKind kind, string? abandoned)
{
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RenewalInterval = Duration / 3;
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private readonly string id = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(8));
    private readonly AsyncLock changeLock = new();
    private int renewals;
    private bool isAcquired;

    /// <summary>Watches the swarm's lease. Returns it if it has ended without being released, and else null.</summary>
    /// <exception cref="CommandException">Its command is under way.</exception>
    internal static async Task<string?> AwaitEndAsync(Invocation call, ClusterConnections cluster, Swarm swarm, CancellationToken stop)
    {
        if (UpgradeLabels.FindLease(swarm.Spec) is not { } lease)
            return null;
        await NodeAddCommand.PrintAsync(
            call.Shell, $"Another upgrade or reboot has not finished. Waiting {Humanized.Span(Duration)} to see whether it still runs.");
        var time = call.Shell.Time;
        for (var began = time.GetTimestamp(); time.GetElapsedTime(began) < Duration;)
        {
            await Task.Delay(PollInterval, time, stop);
            try
            {
                swarm = await cluster.GetAsync<Swarm>("/swarm", stop);
            }
            catch (Exception away) when (ClusterConnections.IsUnavailable(away))
            {
                throw new CommandException($"another upgrade or reboot seems to be restarting a manager: {away.Message}");
            }

            if (UpgradeLabels.FindLease(swarm.Spec) is var seen && seen != lease)
                return seen is null ? null : throw HeldByAnother();
        }

        return lease;
    }

    /// <summary>Holds the lease during the work, which gets the heartbeat period that was in force before.</summary>
    internal async Task RunAsync(Func<TimeSpan, Task> work, CancellationToken stop)
    {
        using var done = new CancellationTokenSource();
        var renewing = Task.CompletedTask;
        try
        {
            var period = await HoldAsync(stop);
            renewing = RenewAsync(done.Token);
            await work(period);
        }
        finally
        {
            await done.CancelAsync();
            await renewing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // the renewal before each node reports a lost lease
            await ReleaseAsync();
        }
    }

    /// <summary>Acquires or renews the lease. Returns the heartbeat period that was in force before the call.</summary>
    /// <exception cref="CommandException">Another command has the lease, or it has been released.</exception>
    internal async Task<TimeSpan> HoldAsync(CancellationToken stop)
    {
        var before = await ChangeAsync(spec =>
        {
            var lease = UpgradeLabels.FindLease(spec);

            // A reboot of the host through which all logins go may outlast the lease, and a reboot needs no heartbeat period of its own.
            var isFree = lease is null ? !isAcquired || kind == RestartKind.Reboot : !isAcquired && lease == abandoned;
            if (IsOwn(lease) || isFree)
                return Hold(spec, $"{id}/{++renewals}");
            throw lease is null ? new CommandException("this upgrade was inactive for too long and has been abandoned") : HeldByAnother();
        }, stop);
        isAcquired = true;
        return before.Dispatcher.HeartbeatPeriod;
    }

    /// <summary>A node announces its shutdown, so a reboot leaves the heartbeat period as the operator has set it.</summary>
    private SwarmSpec Hold(SwarmSpec spec, string lease)
    {
        if (kind == RestartKind.Upgrade)
            return UpgradeLabels.Hold(spec, lease);
        var released = UpgradeLabels.Release(spec);
        var labels = new Dictionary<string, string>(released.Labels, StringComparer.Ordinal) { [UpgradeLabels.Lease] = lease };
        return released with { Labels = labels };
    }

    /// <summary>Renews the lease until cancelled.</summary>
    private async Task RenewAsync(CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(RenewalInterval, call.Shell.Time, stop);
            try
            {
                await HoldAsync(stop);
            }
            catch (Exception away) when (ClusterConnections.IsUnavailable(away))
            {
                // While the cluster has no leader, no other command can take the lease either.
            }
        }
    }

    /// <summary>Puts the heartbeat period back, unless another command has taken over.</summary>
    /// <remarks>It only warns, so that the failure which has ended the command is still reported.</remarks>
    private async Task ReleaseAsync()
    {
        try
        {
            await ChangeAsync(spec => IsOwn(UpgradeLabels.FindLease(spec)) ? UpgradeLabels.Release(spec) : null, CancellationToken.None);
        }
        catch (Exception failed) when (failed is EngineUnreachableException or EngineException)
        {
            await call.WarnAsync([kind == RestartKind.Upgrade
                ? $"WARNING: the heartbeat period was not restored: {failed.Message}. Run the command again to restore it."
                : $"WARNING: the cluster has not noted the end of the reboots, so the next ones begin later: {failed.Message}"]);
        }
    }

    private static CommandException HeldByAnother() => new(
        "another 'orch node upgrade' or 'orch node reboot' is in progress in this cluster: wait for it to finish");

    private bool IsOwn(string? lease) => lease?.StartsWith(id + "/", StringComparison.Ordinal) == true;

    /// <summary>Updates the version of the spec that it has read, and returns that spec.</summary>
    /// <param name="change">Returns null if nothing has to change.</param>
    private async Task<SwarmSpec> ChangeAsync(Func<SwarmSpec, SwarmSpec?> change, CancellationToken stop)
    {
        using var heldLock = await changeLock.AcquireAsync(stop);
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await cluster.CallAsync(async (client, token) =>
                {
                    var swarm = await client.GetAsync<Swarm>("/swarm", token);
                    if (change(swarm.Spec) is { } spec)
                    {
                        var path = EngineClient.Query("/swarm/update", ("version", $"{swarm.Version.Index}"));
                        await client.SendAsync(HttpMethod.Post, path, spec, token);
                    }

                    return swarm.Spec;
                }, stop);
            }
            catch (EngineException raced) when (attempt < 5 && raced.IsOutOfSequence)
            {
                // Read again.
            }
        }
    }
}
