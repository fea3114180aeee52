using Microsoft.Extensions.Logging;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Manager.Webhooks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Alerts;

namespace Orchestrator.Manager.Alerts;

/// <summary>
/// Announces that the cluster has no leader. Nothing can be stored then, so every manager runs this loop, and of those that reach each
/// other the one with the lowest id sends. It also announces the end, unless it is restarted before.
/// </summary>
internal sealed class LeaderLossLoop(Cluster cluster, Func<ManagersView> managers, WebhookSender sender, TimeProvider time, ILogger log)
{
    /// <summary>About three minutes.</summary>
    private const int MaxRetries = 8;

    /// <summary>Longer than an election.</summary>
    private static readonly TimeSpan MinWait = TimeSpan.FromSeconds(10);

    internal async Task RunAsync(CancellationToken stop)
    {
        var ledAt = time.GetTimestamp();
        Alert? announced = null;
        while (true)
        {
            var state = cluster.Current;
            if (state.Swarm?.Spec.Notifications is not { } config)
            {
                await cluster.NewerThanAsync(state, StateParts.Members, stop);
                ledAt = time.GetTimestamp();
                continue;
            }

            var (view, lasted, now) = (managers(), time.GetElapsedTime(ledAt), time.GetUtcNow());
            if (view.Leader is not null)
            {
                if (announced is not null)
                    await SendAsync(state, "resolved", new(0, now) { Resolved = [announced with { Until = now }] }, stop);
                (ledAt, announced) = (time.GetTimestamp(), null);
            }
            else if (announced is null && lasted >= config.After && lasted >= MinWait && IsSender(view))
            {
                announced = Describe(state, view).ToAlert(now - lasted);
                await SendAsync(state, "firing", new(0, now) { Firing = [announced] }, stop);
            }

            await Task.Delay(AlertLoop.Interval(config), time, stop);
        }
    }

    private static List<NodeId> Reachable(ManagersView view) =>
    [
        .. view.Members.Where(member => member.Votes).Select(member => member.Node).OfType<NodeId>()
            .Where(node => node == view.Self || view.StatusOf(node) is { State: MemberState.Reachable }),
    ];

    private static bool IsSender(ManagersView view) => Reachable(view) is [_, ..] nodes && nodes.Min() == view.Self;

    private static Symptom Describe(ClusterState state, ManagersView view)
    {
        var (name, voters) = (VolumeReasons.Hostname(state, view.Self), view.Members.Count(member => member.Votes));
        return new(
            $"{AlertKeys.OfCluster}/leader/{view.Self}", name, $"manager {name} finds no leader",
            FormattableString.Invariant($"it reaches {Reachable(view).Count} of {voters} managers. ")
            + "Without a majority tasks keep running, but none is replaced and nothing can be deployed")
        {
            IsCritical = true,
        };
    }

    private Task SendAsync(ClusterState state, string status, Notification content, CancellationToken stop)
    {
        var message = WebhookMessage.Create(state, FormattableString.Invariant($"{status}-{content.At.ToUnixTimeMilliseconds()}"), content);
        return Task.WhenAll(state.Swarm!.Spec.Notifications!.Receivers.Select(async receiver =>
        {
            if (await sender.SendAsync(receiver, message, MaxRetries, _ => { }, stop) is { } failure)
                log.NotDelivered(receiver.Host, failure.Reason);
        }));
    }
}
