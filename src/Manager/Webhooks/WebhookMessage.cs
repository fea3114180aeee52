using Orchestrator.Manager.State;

namespace Orchestrator.Manager.Webhooks;

/// <summary>A notification with its sender.</summary>
/// <param name="Id">The same in every attempt, so that a receiver can drop a repetition.</param>
internal sealed record WebhookMessage(string Id, string ClusterId, string ClusterName, Notification Content)
{
    /// <summary>It was requested by an operator, and has no alerts.</summary>
    internal bool IsTest => Content is { Firing.Count: 0, Resolved.Count: 0 };

    /// <param name="id">Unique within the cluster.</param>
    internal static WebhookMessage Create(ClusterState state, string id, Notification content) =>
        new($"{state.Swarm!.Id}-{id}", state.Swarm.Id, state.Swarm.Spec.Notifications?.ClusterName ?? "orch", content);
}
