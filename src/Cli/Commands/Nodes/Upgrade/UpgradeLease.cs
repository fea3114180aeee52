using System.Security.Cryptography;
using Orchestrator.Cli.Client;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Cli.Commands.Nodes.Upgrade;

/// <summary>
/// The right to restart daemons, which one upgrade of a cluster has at a time, and with it the longer heartbeat period
/// (<see cref="UpgradeLabels"/>). No clocks are compared: a lease has ended when an observer has seen no renewal for its duration.
/// </summary>
/// <param name="abandoned">An interrupted upgrade's lease, which this upgrade takes over; null if no lease was left.</param>
internal sealed class UpgradeLease(ClusterConnections cluster, string? abandoned, TimeProvider time)
{
    internal static readonly TimeSpan Duration = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan RenewalInterval = Duration / 3;
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private readonly string id = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(8));
    private readonly AsyncLock changeLock = new();
    private int renewals;
    private bool isAcquired;

    /// <summary>Watches a lease. Returns it if it has ended without being released, and null if it has been released.</summary>
    /// <exception cref="CommandException">Its upgrade is under way.</exception>
    internal static async Task<string?> AwaitEndAsync(ClusterConnections cluster, string lease, TimeProvider time, CancellationToken stop)
    {
        for (var began = time.GetTimestamp(); time.GetElapsedTime(began) < Duration;)
        {
            await Task.Delay(PollInterval, time, stop);
            Swarm swarm;
            try
            {
                swarm = await cluster.GetAsync<Swarm>("/swarm", stop);
            }
            catch (Exception away) when (ClusterConnections.IsUnavailable(away))
            {
                throw new CommandException($"another upgrade seems to be restarting a manager: {away.Message}");
            }

            if (UpgradeLabels.FindLease(swarm.Spec) is var seen && seen != lease)
                return seen is null ? null : throw HeldByAnother();
        }

        return lease;
    }

    /// <summary>Acquires or renews the lease. Returns the heartbeat period that was in force before the call.</summary>
    /// <exception cref="CommandException">Another upgrade has the lease, or it has been released.</exception>
    internal async Task<TimeSpan> HoldAsync(CancellationToken stop)
    {
        var before = await ChangeAsync(spec =>
        {
            var lease = UpgradeLabels.FindLease(spec);
            if (IsOwn(lease) || (!isAcquired && (lease is null || lease == abandoned)))
                return UpgradeLabels.Hold(spec, $"{id}/{++renewals}");
            throw lease is null ? new CommandException("this upgrade was inactive for too long and has been abandoned") : HeldByAnother();
        }, stop);
        isAcquired = true;
        return before.Dispatcher.HeartbeatPeriod;
    }

    /// <summary>Renews the lease until cancelled.</summary>
    internal async Task RenewAsync(CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(RenewalInterval, time, stop);
            try
            {
                await HoldAsync(stop);
            }
            catch (Exception away) when (ClusterConnections.IsUnavailable(away))
            {
                // While the cluster has no leader, no other upgrade can take the lease either.
            }
        }
    }

    /// <summary>Puts the heartbeat period back, unless another upgrade has taken over.</summary>
    internal Task ReleaseAsync(CancellationToken stop) => ChangeAsync(
        spec => UpgradeLabels.FindLease(spec) is { } lease && IsOwn(lease) ? UpgradeLabels.Release(spec) : null, stop);

    private static CommandException HeldByAnother() => new(
        "another 'orch node upgrade' is in progress in this cluster: wait for it to finish");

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
