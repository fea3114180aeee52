using System.Collections.Concurrent;
using System.Globalization;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Webhooks;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Alerts;

namespace Orchestrator.Manager.Alerts;

/// <summary>
/// Delivers the stored notifications while this manager leads. Each receiver gets them in order, and none waits for another. A delivery
/// is confirmed in the log afterwards, so a leader that is lost in between causes a repetition and never a gap.
/// </summary>
internal sealed class DeliveryLoop(LeaderContext leader, WebhookSender sender)
{
    /// <summary>Slack takes one message a second.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, string> failures = new(StringComparer.Ordinal);
    private readonly LoopWork work = new("notifications", leader.Time, leader.Log);

    /// <summary>The messages of the node's conditions, by receiver.</summary>
    internal IEnumerable<(string Subject, string Message)> Failures => failures.Select(failure => (failure.Key, failure.Value));

    internal async Task RunAsync(CancellationToken stop)
    {
        await using var workers = new KeyedWorkers<WebhookReceiver>(stop);
        for (var state = leader.Cluster.Current; ; state = await leader.Cluster.NewerThanAsync(state, StateParts.Members, stop))
            await workers.KeepOnlyAsync(AlertLoop.IsOn(state) ? state.Swarm!.Spec.Notifications!.Receivers : [], DeliverAsync);
    }

    private async Task DeliverAsync(WebhookReceiver receiver, CancellationToken stop)
    {
        var loop = new LeaderLoop($"the notifications to {receiver.Host}", StateParts.Notifications, leader);
        var (id, sent, sentAt) = (receiver.Id, default(ulong?), 0L);
        await work.ForeverAsync($"notifying {receiver.Host}", () => loop.RunStepsAsync(StepAsync, stop), stop);
        failures.TryRemove(id, out _);

        async ValueTask<Decision?> StepAsync(ClusterState state, DateTimeOffset now)
        {
            if (state.Notifications.Values.FirstOrDefault(stored => stored.IsFor(id)) is not { } next)
                return Decision.Nothing;
            if (next.Number != sent) // otherwise only its confirmation has failed
            {
                if (sent is not null && Pause - leader.Time.GetElapsedTime(sentAt) is { Ticks: > 0 } left)
                    return new([], now + left);
                await SendAsync(WebhookMessage.Create(state, next.Number.ToString(CultureInfo.InvariantCulture), next));
                (sent, sentAt) = (next.Number, leader.Time.GetTimestamp());
            }

            return new([new ConfirmNotification(next.Number, id) { At = leader.Time.GetUtcNow() }]);
        }

        async Task SendAsync(WebhookMessage message)
        {
            if (await sender.SendAsync(receiver, message, int.MaxValue, failed => Report(failed, "it is tried again"), stop) is { } refusal)
                Report(refusal, "that notification is dropped");
            else
                failures.TryRemove(id, out _);
        }

        void Report(WebhookFailure failure, string consequence)
        {
            var text = $"the receiver of alerts at {receiver.Host} has not taken a notification, because {failure.Reason}; {consequence}";
            if (failures.GetValueOrDefault(id) != text)
                leader.Log.NotDelivered(receiver.Host, failure.Reason);
            failures[id] = text;
        }
    }
}
