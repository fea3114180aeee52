using Microsoft.Extensions.Logging;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Dispatch;

/// <summary>Marks silent nodes as down.</summary>
internal sealed class HeartbeatMonitor(Cluster cluster, SessionTable sessions, DispatcherOptions options, TimeProvider time, ILogger log)
{
    /// <summary>
    /// If the monitor wakes this much too late, the nodes are not the cause: the machine did not run, or had no time for this process.
    /// </summary>
    private static readonly TimeSpan Stall = TimeSpan.FromMilliseconds(500);

    private const int MaxNodesPerEntry = 1000;

    internal async Task RunAsync(CancellationToken stop)
    {
        TimeSpan? awake = null;
        while (true)
        {
            if (sessions.Now - awake is { } asleep && asleep > Stall)
            {
                log.Stalled(asleep.TotalSeconds);
                sessions.Extend(asleep);
            }

            if (!options.HasValidCertificate())
                await AwaitValidCertificateAsync(stop);
            var now = sessions.Now;
            var late = sessions.TakeLate(now, options.ListReachableManagers(), options.ListSilentManagers());
            foreach (var node in late)
                log.NodeDown(node);
            foreach (var some in late.Chunk(MaxNodesPerEntry))
            {
                if (await DownAsync(some, stop))
                    sessions.MarkedDown(some);
                else
                    sessions.Expect(some, now + sessions.Period); // not stored, so it is tried again
            }

            // No new deadline can be closer than one period: that of a new session is three periods away.
            var (next, period) = (sessions.NextDeadline, sessions.Period);
            now = sessions.Now;
            var wait = (next is { } due && due - now < period ? due - now : period).RoundedUp();
            awake = now + wait;
            await Task.Delay(wait, time, stop);
        }
    }

    /// <summary>
    /// A clock by which this manager's own certificate is not valid makes it refuse the nodes, so their silence says nothing about them.
    /// </summary>
    private async Task AwaitValidCertificateAsync(CancellationToken stop)
    {
        log.CertificateNotValid();
        while (!options.HasValidCertificate())
        {
            var began = sessions.Now;
            await Task.Delay(sessions.Period, time, stop);
            sessions.Extend(sessions.Now - began);
        }

        sessions.Extend(NodeLoss.Timeout(cluster.Current)); // the clocks of the other hosts may be corrected a little later
    }

    /// <summary>
    /// Marks nodes that were lost at the same time, such as a whole rack, in one entry, so that their tasks are placed together.
    /// </summary>
    private async Task<bool> DownAsync(IReadOnlyList<NodeId> nodes, CancellationToken stop)
    {
        var at = cluster.Clock.Now(time);
        var missed = sessions.Period * Heartbeats.MaxMissed;
        SetNodeState Down(NodeId node) => sessions.UnheardFor(node) switch
        {
            null => new(node, NodeState.Down, NodeLoss.Silent, at - sessions.SilentFor(node)) { At = at },
            { } term => new(node, NodeState.Down, NodeLoss.Unheard, at - (term > missed ? term : missed)) { At = at },
        };

        try
        {
            var left = await Batch.ProposeAsync(cluster, [.. nodes], some => new Turn([.. some.Select(Down)]) { At = at }, stop);
            return left.IsEmpty;
        }
        catch (ClusterUnavailableException)
        {
            return false;
        }
    }
}
