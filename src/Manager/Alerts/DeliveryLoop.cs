using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.Extensions.Logging;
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
internal sealed class DeliveryLoop(Cluster cluster, WebhookSender sender, TimeProvider time, ILogger log)
{
    /// <summary>Slack takes one message a second.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, string> failures = new(StringComparer.Ordinal);
    private readonly LoopWork work = new("notifications", time, log);

    /// <summary>The messages of the node's conditions, by receiver.</summary>
    internal IEnumerable<(string Subject, string Message)> Failures => failures.Select(failure => (failure.Key, failure.Value));

    internal async Task RunAsync(CancellationToken stop)
    {
        var running = new Dictionary<WebhookReceiver, (CancellationTokenSource Ending, Task Run)>();
        try
        {
            while (true)
            {
                var state = cluster.Current;
                var wanted = AlertLoop.IsOn(state) ? state.Swarm!.Spec.Notifications!.Receivers : [];
                await EndAsync([.. running.Keys.Except(wanted)]);
                foreach (var receiver in wanted.Where(receiver => !running.ContainsKey(receiver)))
                {
                    var ending = CancellationTokenSource.CreateLinkedTokenSource(stop);
                    var run = work.ForeverAsync($"notifying {receiver.Host}", () => DeliverNextAsync(receiver, ending.Token), ending.Token);
                    running[receiver] = (ending, run);
                }

                await cluster.NewerThanAsync(state, StateParts.Members, stop);
            }
        }
        finally
        {
            await EndAsync([.. running.Keys]);
        }

        async Task EndAsync(List<WebhookReceiver> receivers)
        {
            foreach (var receiver in receivers)
            {
                running.Remove(receiver, out var loop);
                using var ending = loop.Ending;
                ending.Cancel();
                await loop.Run.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
                failures.TryRemove(receiver.Id, out _);
            }
        }
    }

    private async Task DeliverNextAsync(WebhookReceiver receiver, CancellationToken stop)
    {
        var (state, id) = (cluster.Current, receiver.Id);
        if (state.Notifications.Values.FirstOrDefault(stored => stored.IsFor(id)) is not { } next)
        {
            await cluster.NewerThanAsync(state, StateParts.Notifications, stop);
            return;
        }

        var message = WebhookMessage.Create(state, next.Number.ToString(CultureInfo.InvariantCulture), next);
        if (await sender.SendAsync(receiver, message, int.MaxValue, failure => Report(failure, "it is tried again"), stop) is { } refusal)
            Report(refusal, "that notification is dropped");
        else
            failures.TryRemove(id, out _);
        await work.UntilDoneAsync(
            "confirming a notification",
            () => cluster.ProposeAsLeaderAsync(new ConfirmNotification(next.Number, id) { At = time.GetUtcNow() }, stop), stop);
        await Task.Delay(Pause, time, stop);

        void Report(WebhookFailure failure, string consequence)
        {
            var text = $"the receiver of alerts at {receiver.Host} has not taken a notification, because {failure.Reason}; {consequence}";
            if (failures.GetValueOrDefault(id) != text)
                log.NotDelivered(receiver.Host, failure.Reason);
            failures[id] = text;
        }
    }
}
