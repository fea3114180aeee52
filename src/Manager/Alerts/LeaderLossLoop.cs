using Microsoft.Extensions.Logging;
using Orchestrator.Manager.Problems;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Webhooks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Alerts;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Alerts;

/// <summary>
/// Runs on every manager. It keeps the finder up with the state, and announces that the cluster has no leader. Nothing can be stored in the
/// log then, so of the managers that reach each other the one with the lowest id sends, and each of them notes that in a file.
/// </summary>
internal sealed class LeaderLossLoop(
    ProblemFinder finder, Func<ManagersView> managers, WebhookSender sender, TimeProvider time, ILogger log)
{
    /// <summary>About three minutes.</summary>
    private const int MaxRetries = 8;

    /// <summary>Longer than an election.</summary>
    private static readonly TimeSpan MinWait = TimeSpan.FromSeconds(10);

    internal required AlertFile Announced { get; init; }

    internal async Task RunAsync(CancellationToken stop)
    {
        var ledAt = time.GetTimestamp();
        while (true)
        {
            var (report, view, lasted) = (finder.Report(TimeSpan.FromSeconds(1)), managers(), time.GetElapsedTime(ledAt));
            var (state, now) = (report.State, time.GetUtcNow());
            if (view.Leader is not null)
            {
                ledAt = time.GetTimestamp();
                await ResolveAsync(state, view, now, stop);
            }
            else if (lasted >= state.Swarm?.Spec.Notifications?.After && lasted >= MinWait && view.Connected() is [_, ..] connected
                && report.Problems.Any(problem => problem.NeedsPerson && problem.Type == ProblemTypes.NoLeader))
            {
                var alert = AlertText.From(NodeProblems.DescribeNoLeader(state, view, connected.Min()), now - lasted);
                if (Announced.Add(alert) && SenderOf(alert) == view.Self)
                    await SendAsync(state, "firing", new(0, now) { Firing = [alert] }, stop);
            }

            await Task.Delay(AlertLoop.Interval(state), time, stop);
        }
    }

    private static NodeId SenderOf(Alert alert) => new(alert.Key.Split('/')[^1]);

    /// <summary>A manager ends its own alert, also after a restart. The leader ends that of a manager that was removed.</summary>
    private async Task ResolveAsync(ClusterState state, ManagersView view, DateTimeOffset now, CancellationToken stop)
    {
        foreach (var alert in Announced.All)
        {
            var member = view.Find(SenderOf(alert));
            if (SenderOf(alert) == view.Self || (member is null && view.Leader == view.Self))
                await SendAsync(state, "resolved", new(0, now) { Resolved = [alert with { Until = now }] }, stop);
            else if (member is { Reachable: false })
                continue;
            Announced.Remove(alert);
        }
    }

    private Task SendAsync(ClusterState state, string status, Notification content, CancellationToken stop) =>
        Task.WhenAll((AlertLoop.IsOn(state) ? state.Swarm!.Spec.Notifications!.Receivers : []).Select(async receiver =>
        {
            var id = FormattableString.Invariant($"{status}-{content.At.ToUnixTimeMilliseconds()}");
            if (await sender.SendAsync(receiver, WebhookMessage.Create(state, id, content), MaxRetries, _ => { }, stop) is { } failure)
                log.NotDelivered(receiver.Host, failure.Reason);
        }));
}
