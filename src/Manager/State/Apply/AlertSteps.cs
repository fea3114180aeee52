using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Alerts;

namespace Orchestrator.Manager.State.Apply;

/// <summary>Applies changes of alerts. One entry writes an alert and its notification, so neither exists alone.</summary>
internal static class AlertSteps
{
    internal static void Edit(Draft draft, EditAlerts command)
    {
        if (draft.Swarm!.Spec.Notifications is not { } config)
            return;
        var (firing, resolved) = (new List<Alert>(), new List<Alert>());
        foreach (var ended in command.Resolved)
        {
            if (!draft.State.Alerts.TryGetValue(ended.Key, out var stored))
                continue;
            resolved.Add(stored with { Until = ended.Until });
            draft.Remove(StoredKinds.Alerts, ended.Key);
        }

        foreach (var planned in command.Firing)
        {
            var alert = draft.Has(ApplyChanges.ProblemCodes)
                ? planned
                : planned with { Code = null, Advice = null, Command = null, IsConfidential = false, IsEvent = false };
            var stored = draft.State.Alerts.GetValueOrDefault(alert.Key);
            if (!IsNew(stored, alert.Code, alert.IsCritical))
                continue;
            firing.Add(alert with { Since = stored?.Since ?? alert.Since });
            draft.Put(StoredKinds.Alerts, firing[^1]);
        }

        Enqueue(draft, firing, resolved, ReceiverIds(config));
    }

    /// <summary>
    /// Whether a problem with the alert's key is announced: the first time, when it becomes critical, and with another cause.
    /// </summary>
    internal static bool IsNew(Alert? stored, string? code, bool isCritical) =>
        stored is null || (isCritical && !stored.IsCritical) || (stored.Code is not null && stored.Code != code);

    internal static void Edit(Draft draft, EditProblems command)
    {
        foreach (var record in command.Removed)
        {
            if (draft.State.ProblemRecords.TryGetValue(record.Key, out var stored) && stored.SilencedUntil == record.SilencedUntil)
                draft.Remove(StoredKinds.ProblemRecords, record.Key);
        }

        var events = command.Events.Where(alert => !draft.State.ProblemRecords.ContainsKey(alert.Key)).ToList();
        foreach (var record in command.Added.Where(record => !draft.State.ProblemRecords.ContainsKey(record.Key)))
            draft.Put(StoredKinds.ProblemRecords, record);
        Enqueue(draft, events, [], ReceiverIds(draft.Swarm!.Spec.Notifications));
    }

    internal static void Mark(Draft draft, MarkProblems command)
    {
        foreach (var record in command.Records)
            draft.Put(StoredKinds.ProblemRecords, record);
    }

    internal static void Record(Draft draft, RecordImageCheck command)
    {
        draft.Put(StoredKinds.ImageChecks, command.Check);
        Enqueue(draft, command.Notice is { } notice ? [notice] : [], [], ReceiverIds(draft.Swarm!.Spec.Notifications));
    }

    internal static void Confirm(Draft draft, ConfirmNotification command)
    {
        if (draft.State.Notifications.TryGetValue(command.Number, out var stored))
            RemoveReceivers(draft, stored, [command.Receiver]);
    }

    /// <summary>
    /// Returns the spec to store. A new receiver gets the alerts that fire, so that it sees no end without a beginning. A removed one
    /// gets nothing more.
    /// </summary>
    internal static SwarmSpec ChangeReceivers(Draft draft, SwarmSpec wanted, SwarmSpec old)
    {
        if (wanted.Notifications is not { } config || !draft.Has(ApplyChanges.Notifications))
            return wanted with { Notifications = old.Notifications };
        var (before, after) = (ReceiverIds(old.Notifications), ReceiverIds(config));
        foreach (var stored in draft.State.Notifications.Values)
            RemoveReceivers(draft, stored, before.Except(after, StringComparer.Ordinal));
        Enqueue(draft, [.. draft.State.Alerts.Values], [], [.. after.Except(before, StringComparer.Ordinal)]);
        var monitor = (config.Heartbeat ?? old.Notifications?.Heartbeat) is { Url.Length: > 0 } kept ? kept : null;
        if (after.Count > 0 || monitor is not null)
            return wanted with { Notifications = config with { Heartbeat = monitor } };
        foreach (var key in draft.State.Alerts.Keys)
            draft.Remove(StoredKinds.Alerts, key);
        return wanted with { Notifications = null };
    }

    private static List<string> ReceiverIds(NotificationConfig? config) =>
        [.. (config?.Receivers ?? []).OfType<WebhookReceiver>().Select(receiver => receiver.Id)];

    private static void RemoveReceivers(Draft draft, Notification stored, IEnumerable<string> done)
    {
        var left = stored.Receivers.Except(done, StringComparer.Ordinal).ToList();
        if (left.Count == 0)
            draft.Remove(StoredKinds.Notifications, stored.Number);
        else if (left.Count < stored.Receivers.Count)
            draft.Put(StoredKinds.Notifications, stored with { Receivers = left });
    }

    private static void Enqueue(Draft draft, List<Alert> firing, List<Alert> resolved, List<string> receivers)
    {
        if (receivers.Count == 0 || firing.Count + resolved.Count == 0)
            return;
        if (draft.State.Notifications.Count >= Notification.MaxPending)
            draft.Remove(StoredKinds.Notifications, draft.State.Notifications.Keys.First());
        draft.Put(StoredKinds.Notifications, new Notification(draft.Version.Index, draft.At)
        {
            Firing = Listed(firing), MoreFiring = Math.Max(0, firing.Count - Notification.MaxListed),
            Resolved = Listed(resolved), MoreResolved = Math.Max(0, resolved.Count - Notification.MaxListed),
            Receivers = receivers,
        });
    }

    private static List<Alert> Listed(List<Alert> alerts) => [.. AlertKeys.InOrder(alerts).Take(Notification.MaxListed)];
}
