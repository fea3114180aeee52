using Orchestrator.Manager.State;
using Orchestrator.Manager.Webhooks;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Alerts;

namespace Orchestrator.Manager.Api;

/// <summary><c>/orch/alerts</c>: the alerts that fire, and their receivers.</summary>
internal sealed class AlertApi(ClusterAccess access, WebhookSender sender)
{
    internal void Map(ClusterRoutes router)
    {
        router.Map("GET", "/orch/alerts", Permission.ReadCluster, ListAsync);
        router.Map("POST", "/orch/alerts/test", Permission.Admin, TestAsync);
    }

    private Task ListAsync(ApiRequest request)
    {
        var state = access.State;
        var failing = state.NodeIndex.WithConditions.Values.Where(node => node.Status.State != NodeState.Down)
            .SelectMany(node => node.Status.Conditions).Where(condition => condition.Type == ConditionTypes.NotificationFailing).ToList();
        return request.ReplyAsync(new AlertOverview
        {
            Alerts = [.. AlertKeys.InOrder(state.Alerts.Values)],
            Receivers =
            [
                .. from receiver in state.Swarm?.Spec.Notifications?.ListWebhooks() ?? []
                   let id = receiver.Id
                   select new ReceiverStatus
                   {
                       Host = receiver.Host, Format = receiver.Format, Pending = state.Notifications.Values.Count(n => n.IsFor(id)),
                       MailTo = receiver.Mail?.To, Error = failing.Find(condition => condition.Subject == id)?.Message,
                   },
            ],
        });
    }

    /// <summary>This manager makes one attempt for each receiver. Nothing is stored.</summary>
    private async Task TestAsync(ApiRequest request)
    {
        var state = access.State;
        var config = state.Swarm?.Spec.Notifications
            ?? throw new ApiException(409, "the cluster has no receiver of alerts: name one with \"orch swarm update --notify URL\"");
        var message = WebhookMessage.Create(state, $"test-{ClusterAccess.NewId()}", new(0, access.Now));
        var results = await Task.WhenAll(config.ListWebhooks().Select(receiver => sender.TestAsync(receiver, message, request.Stop)));
        await request.ReplyAsync(new AlertOverview { Receivers = results });
    }
}
