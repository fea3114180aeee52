using System.Globalization;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Webhooks;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Alerts;

namespace Orchestrator.Manager.Alerts;

/// <summary>
/// While this manager leads, calls a monitor outside of the cluster each minute, so that the monitor can report a cluster that is down.
/// While an alert fires, the call has the alerts and goes to the URL's <c>/fail</c>, as Healthchecks.io defines it.
/// </summary>
internal sealed class HeartbeatLoop(LeaderContext leader, WebhookSender sender)
{
    internal static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private const int MaxAlerts = 20;

    private volatile Failure? failure;

    /// <inheritdoc cref="DeliveryLoop.Failures"/>
    internal IEnumerable<(string Subject, string Message)> Failures => failure is { } last ? [(last.Subject, last.Message)] : [];

    internal async Task RunAsync(CancellationToken stop)
    {
        await leader.WaitUntilResumedAsync(stop);
        await using var workers = new KeyedWorkers<WebhookReceiver>(stop);
        for (var state = leader.Cluster.Current; ; state = await leader.Cluster.NewerThanAsync(state, StateParts.Members, stop))
            await workers.KeepOnlyAsync(state.Swarm?.Spec.Notifications?.Heartbeat is { } monitor ? [monitor] : [], CallAsync);
    }

    private static WebhookReceiver ForFailure(WebhookReceiver monitor)
    {
        var url = new UriBuilder(monitor.Url);
        url.Path = $"{url.Path.TrimEnd('/')}/fail";
        return monitor with { Url = url.Uri.AbsoluteUri };
    }

    private async Task CallAsync(WebhookReceiver monitor, CancellationToken stop)
    {
        await new LoopWork("heartbeat", leader.Time, leader.Log).ForeverAsync($"calling {monitor.Host}", async () =>
        {
            failure = await SendAsync(monitor, stop) is { Reason: var reason }
                ? new(monitor.Id, $"the monitor at {monitor.Host} has not taken the heartbeat, because {reason}")
                : null;
            await Task.Delay(Interval, leader.Time, stop);
        }, stop);
        failure = null;
    }

    private Task<WebhookFailure?> SendAsync(WebhookReceiver monitor, CancellationToken stop)
    {
        // The monitor's own failure must not keep the calls on /fail, which a monitor may not know.
        var (state, now) = (leader.Cluster.Current, leader.Time.GetUtcNow());
        List<Alert> firing =
            [.. AlertKeys.InOrder(state.Alerts.Values).Where(alert => !alert.Key.Contains(monitor.Id, StringComparison.Ordinal))];
        if (firing.Count == 0)
            return sender.SendOnceAsync(monitor, message: null, stop);
        var content = new Notification(0, now) { Firing = [.. firing.Take(MaxAlerts)], MoreFiring = Math.Max(0, firing.Count - MaxAlerts) };
        var id = now.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture);
        return sender.SendOnceAsync(ForFailure(monitor), WebhookMessage.Create(state, $"heartbeat-{id}", content), stop);
    }

    private sealed record Failure(string Subject, string Message);
}
