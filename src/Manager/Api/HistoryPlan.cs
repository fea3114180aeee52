using Orchestrator.Manager.State.History;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Api;

/// <summary>Describes each version of a history by its difference from the one before, oldest first.</summary>
internal static class HistoryPlan
{
    internal static IReadOnlyList<HistoryEntry> Describe(ServiceHistory history) =>
    [
        .. history.Revisions.Select((revision, i) =>
            Entry(revision.Stamp, [Change(i == 0 ? history.Base : history.Revisions[i - 1].Spec, revision.Spec)])),
    ];

    internal static IReadOnlyList<HistoryEntry> Describe(StackHistory history) =>
    [
        .. from revision in history.Revisions
           let before = history.ItemsAt(revision.Stamp.Number - 1)
           select Entry(revision.Stamp, revision.Changes.Select(member => Change(before.GetValueOrDefault(member.Key), member))),
    ];

    private static HistoryEntry Entry(RevisionStamp stamp, IEnumerable<HistoryChange> changes) => new()
    {
        Number = stamp.Number, At = stamp.At, By = stamp.By, Cause = stamp.Cause, RestoredNumber = stamp.RestoredNumber,
        Commit = stamp.Commit, Changes = [.. changes],
    };

    private static HistoryChange Change(StackItem? before, StackItem after) => after.Service is { } service
        ? Change(before?.Service?.Spec, service.Spec)
        : new(after.Kind, after.Name, after.IsRemoved ? StackAction.Removed : before is null ? StackAction.Created : StackAction.Updated);

    private static HistoryChange Change(ServiceSpec? before, ServiceSpec after) => before is null
        ? new(StackItem.ServiceKind, after.Name, StackAction.Created)
        {
            Settings = [new("Image", StackAction.Created) { After = after.TaskTemplate.WithPinnedImage().ContainerSpec?.Image }],
        }
        : new(StackItem.ServiceKind, after.Name, StackAction.Updated) { Settings = ChangedSettings.Between(before, after) };
}
