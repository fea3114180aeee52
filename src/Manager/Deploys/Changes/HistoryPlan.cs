using Orchestrator.Manager.Deploys.State.Versions;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.History;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>Describes each version of a history by its difference from the one before, oldest first.</summary>
/// <param name="state">It has the names of the networks.</param>
internal sealed class HistoryPlan(ClusterState state)
{
    private const int MaxValueLength = 300;

    internal IReadOnlyList<HistoryEntry> Describe(ServiceHistory history) =>
    [
        .. history.Revisions.Select((revision, i) =>
            Entry(revision.Stamp, [Change(i == 0 ? history.Base : history.Revisions[i - 1].Spec, revision.Spec)])),
    ];

    internal IReadOnlyList<HistoryEntry> Describe(StackHistory history) =>
    [
        .. from revision in history.Revisions
           let before = history.ItemsAt(revision.Stamp.Number - 1)
           select Entry(revision.Stamp, revision.Changes.Select(item => Change(before.GetValueOrDefault(item.Key), item))) with
           {
               Kind = ReleaseContent.KindOf(history, revision), Verdict = revision.Stamp.Verdict,
               HasOnlySettings = ReleaseContent.HasOnlySettings(history, revision),
           },
    ];

    private static HistoryEntry Entry(RevisionStamp stamp, IEnumerable<PlannedChange> changes) => new()
    {
        Number = stamp.Number, At = stamp.At, By = stamp.By, Cause = stamp.Cause, RestoredNumber = stamp.RestoredNumber,
        Commit = stamp.Commit, Changes = [.. changes],
    };

    private PlannedChange Change(StackItem? before, StackItem after) => after switch
    {
        { Service: { } service } => Change(before?.Service?.Spec, service.Spec),
        { IsRemoved: true } => new(after.Kind, after.Name, StackAction.Removed),
        _ => new(after.Kind, after.Name, before is null ? StackAction.Created : StackAction.Updated),
    };

    /// <summary>A service that was removed and created again may have the same spec.</summary>
    private PlannedChange Change(ServiceSpec? before, ServiceSpec after)
    {
        if (before is not null && SpecEquivalence.IsSame(before, after))
            return new(StackItem.ServiceKind, after.Name, StackAction.Updated);
        var change = DifferencePlan.Describe(before, after, state);
        return change with { Settings = [.. change.Settings.Select(Shorten)] };
    }

    /// <summary>A history would show the passwords in variables long after they were changed.</summary>
    private static ChangedSetting Shorten(ChangedSetting setting) => setting.IsVariable
        ? Confidential.Redact(setting)
        : setting with { Before = Shorten(setting.Before), After = Shorten(setting.After) };

    private static string? Shorten(string? text)
    {
        if (text is not { Length: > MaxValueLength })
            return text;
        return text[..(char.IsLowSurrogate(text[MaxValueLength]) ? MaxValueLength - 1 : MaxValueLength)] + "…";
    }
}
