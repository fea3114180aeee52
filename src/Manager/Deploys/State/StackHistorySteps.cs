using Orchestrator.Manager.Deploys.State.Versions;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.History;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>
/// Records a version of each stack that a client has changed. An automatic rollback of a service makes none, so the version before a failed
/// deploy stays the one that <c>stack rollback</c> goes to. The steps of a deploy make none until its migrations have succeeded.
/// </summary>
internal static class StackHistorySteps
{
    /// <summary>The longest pause between two requests of a <see cref="RequestSeries"/>.</summary>
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(10);

    internal static void Record(Draft draft, ClusterState before, Command command)
    {
        var found = Written(before, draft.State);
        if (found.Count == 0 && command is not AdvanceDeploy)
            return;
        var written = found.Distinct().ToLookup(w => w.Stack, w => w.Key, StringComparer.Ordinal);

        // A deploy's last step makes a version also if only a migration has changed.
        string[] advanced = command is AdvanceDeploy { Action: DeployAction.Continue } step
            && before.Deploys.GetValueOrDefault(step.Name)?.Pending is not null ? [step.Name] : [];
        foreach (var stack in written.Select(keys => keys.Key).Union(advanced, StringComparer.Ordinal))
        {
            if (StackHistory.ReadItems(draft.State, stack) is not { Count: > 0 } items)
                draft.Remove(StoredKinds.StackHistories, stack);
            else if (draft.State.Deploys.GetValueOrDefault(stack)?.Pending is null
                && command is not AdvanceDeploy { Action: DeployAction.Fail })
                draft.Put(StoredKinds.StackHistories, Next(draft, before, command, new(stack, items, [.. written[stack]])));
        }
    }

    /// <summary>Called after the versions are recorded, which replaces the history.</summary>
    internal static void RecordInputs(Draft draft, Command command)
    {
        var stack = (command as DeployStack)?.Name ?? (command as RestoreStack)?.Name ?? (command as RepeatDeploy)?.Stack;
        if (stack is null || command.Effects is not { } effects || effects is { Inputs: null, Text: null })
            return;
        var stored = StackHistory.Read(draft.State, stack);
        var history = stored with { Inputs = effects.Inputs ?? stored.Inputs, Text = effects.Text ?? stored.Text };
        if (draft.Has(ClusterCapabilities.ConfirmedChanges) && effects.Text is { } text)
        {
            history = history with { Text = text with { DeployId = draft.State.Deploys.GetValueOrDefault(stack)?.Status.Id } };
            history = history.WithFormerText(stored.Text);
        }

        if (history.Revisions.Count > 0 || draft.State.StackHistories.ContainsKey(stack))
            draft.Put(StoredKinds.StackHistories, history);
    }

    /// <summary>The requests that the command may continue.</summary>
    internal static RequestSeries? FindSeries(StackHistory? history, Command command) =>
        history?.Series is { } open && open.By == command.By && (command.At - open.At).Duration() <= MaxPause ? open : null;

    /// <summary>The history with the verdicts that the next version must not lose.</summary>
    internal static StackHistory Judge(Draft draft, ClusterState before, string stack) => draft.Has(ApplyChanges.Releases)
        ? VersionVerdicts.Judge(before, StackHistory.Read(before, stack), draft.State.Deploys.GetValueOrDefault(stack))
        : StackHistory.Read(before, stack);

    internal static void SetVerdict(Draft draft, JudgeRelease command)
    {
        if (!draft.State.StackHistories.TryGetValue(command.Stack, out var history))
            return;
        var verdict = command.FailedBy is null ? VersionVerdict.Worked : VersionVerdict.Failed;
        var revisions = history.Revisions.Select(revision => revision.Stamp.Number >= command.First && revision.Stamp.Number <= command.Last
            ? revision with { Stamp = revision.Stamp with { Verdict = verdict, FailedBy = command.FailedBy } }
            : revision);
        draft.Put(StoredKinds.StackHistories, history with { Revisions = [.. revisions] });
    }

    /// <summary>
    /// A failed migration keeps its spec for a console and a retry, but is part of no version. A rollback to that spec would run it, or
    /// count it as completed. The newest version's item takes its place. Without one, it stays only for a service that names it.
    /// </summary>
    internal static List<StackItem> WithoutFailedMigrations(Draft draft, ClusterState state, StackHistory history, List<StackItem> items)
    {
        return draft.Has(ApplyChanges.ProvenMigrations) ? [.. items.Select(Replace).OfType<StackItem>()] : items;

        StackItem? Replace(StackItem item)
        {
            if (item.Service is null || state.ServiceIndex.Named(item.Name) is not { Migration.Hold: MigrationHold.Failed })
                return item;
            var isNamed = state.ServiceIndex.DependentsOf(item.Name).Any();
            return history.ItemsAt(history.NewestNumber).GetValueOrDefault(item.Key) ?? (isNamed ? item : null);
        }
    }

    private static StackHistory Next(Draft draft, ClusterState before, Command command, ChangedStack changed)
    {
        var (stack, items, written) = changed;
        var history = Judge(draft, before, stack);
        var restored = command switch
        {
            RestoreStack restore => restore.Number,
            AdvanceDeploy { Action: DeployAction.RollBack } step when step.Name == stack => before.Deploys[stack].Status.PreviousVersion,
            _ => null,
        };
        var isComplete = command is DeployStack or RestoreStack or AdvanceDeploy or ReplacePayload { DeployedStack: null };
        var series = isComplete ? null : FindSeries(history, command);
        if (series is not null && written.Intersect(series.Keys, StringComparer.Ordinal).Any())
            series = null;
        var stamp = new RevisionStamp(history.NewestNumber + 1, command.At, command switch
        {
            RestoreStack => RevisionCause.Rollback,
            AdvanceDeploy { Action: DeployAction.RollBack } => RevisionCause.AutomaticRollback,
            _ => history.Revisions.Count == 0 ? RevisionCause.Create : RevisionCause.Update,
        })
        {
            By = command.By, RestoredNumber = restored,
            Commit = restored is { } number ? history.CommitOf(number) : HistorySteps.CommitOf(before, command),
        };
        if (series is { HasRevision: true })
            (stamp, history) = (history.Revisions[^1].Stamp, history with { Revisions = [.. history.Revisions.SkipLast(1)] });
        var changes = Difference(history.ItemsAt(history.NewestNumber), WithoutFailedMigrations(draft, draft.State, history, items));
        var hasRevision = changes.Count > 0 || series is { HasRevision: true };
        return (hasRevision ? Append(draft, history, new(stamp, changes)) : history) with
        {
            Series = isComplete ? null : new(command.By, command.At, [.. series?.Keys ?? [], .. written], hasRevision),
        };
    }

    private static StackHistory Append(Draft draft, StackHistory history, StackRevision revision)
    {
        if (!draft.Has(ApplyChanges.Releases))
            return (history with { Revisions = [.. history.Revisions, revision] }).Trim(_ => []);
        revision = revision with { Stamp = revision.Stamp with { Verdict = VersionVerdict.Unfinished, FailedBy = null } };
        history = history with { KeepsSettings = draft.Has(ApplyChanges.ServedReleases) };
        return (history with { Revisions = [.. history.Revisions, revision] }).Trim(RollbackTarget.ListKept);
    }

    private static List<StackItem> Difference(SortedDictionary<string, StackItem> earlier, List<StackItem> now)
    {
        var changed = now.Where(item => !earlier.Remove(item.Key, out var old) || !IsSame(old, item)).ToList();
        return [.. changed.Concat(earlier.Values.Select(gone => new StackItem(gone.Kind, gone.Name, "")))
            .OrderBy(item => item.Key, StringComparer.Ordinal)];
    }

    private static bool IsSame(StackItem a, StackItem b)
    {
        if (a.Id != b.Id || a.Service is not { } old)
            return a.Id == b.Id;
        return old.Stamp.Number == b.Service!.Stamp.Number || SpecEquivalence.IsSame(old.Spec, b.Service.Spec);
    }

    /// <summary>The items that the entry wrote, each with the stack that it was in and the one that it is in.</summary>
    private static List<(string Stack, string Key)> Written(ClusterState before, ClusterState now)
    {
        var written = new List<(string, string)>();
        foreach (var (_, old, service) in now.Services.ChangesSince(before.Services))
        {
            if ((old?.SpecVersion, old?.PendingDelete, old?.IsPruned) != (service?.SpecVersion, service?.PendingDelete, service?.IsPruned))
                Add(old, service);
        }

        foreach (var (_, old, secret) in now.Secrets.ChangesSince(before.Secrets))
            Add(old, secret);
        foreach (var (_, old, config) in now.Configs.ChangesSince(before.Configs))
            Add(old, config);
        return written;

        void Add(params ReadOnlySpan<object?> versions)
        {
            foreach (var item in versions)
            {
                if (item is Service { PendingDelete: false, Spec: var spec } && StackOf(spec.Labels) is { } ofService)
                    written.Add((ofService, StackItem.KeyOf(StackItem.ServiceKind, spec.Name)));
                else if (item is StoredPayload payload && StackOf(payload.Content.Labels) is { } ofPayload)
                    written.Add((ofPayload, StackItem.KeyOf(payload.Noun, payload.Content.Name)));
            }
        }

        static string? StackOf(IReadOnlyDictionary<string, string> labels) => labels.GetValueOrDefault(StackSpec.NamespaceLabel);
    }

    /// <param name="Written">The keys of the items that the command wrote.</param>
    private sealed record ChangedStack(string Name, List<StackItem> Items, List<string> Written);
}
