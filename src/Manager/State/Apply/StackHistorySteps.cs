using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.History;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Apply;

/// <summary>
/// Records a version of each stack that a client has changed. An automatic rollback of a service makes none, so the version before a failed
/// deploy stays the one that <c>stack rollback</c> goes to.
/// </summary>
internal static class StackHistorySteps
{
    /// <summary>The longest pause between two requests of a <see cref="RequestSeries"/>.</summary>
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(10);

    internal static void Record(Draft draft, ClusterState before, Command command)
    {
        foreach (var stack in Written(before, draft.State).Distinct().GroupBy(w => w.Stack, w => w.Key, StringComparer.Ordinal))
        {
            if (StackHistory.ReadItems(draft.State, stack.Key) is { Count: > 0 } items)
                draft.Put(StoredKinds.StackHistories, Next(StackHistory.Read(before, stack.Key), items, [.. stack], command));
            else
                draft.Remove(StoredKinds.StackHistories, stack.Key);
        }
    }

    /// <param name="written">The keys of the items that the command wrote.</param>
    private static StackHistory Next(StackHistory history, List<StackItem> items, List<string> written, Command command)
    {
        var isComplete = command is DeployStack or RestoreStack or ReplacePayload { DeployedStack: null };
        var series = !isComplete && history.Series is { } open && open.By == command.By && (command.At - open.At).Duration() <= MaxPause
            && !written.Exists(key => open.Keys.Contains(key, StringComparer.Ordinal))
            ? open
            : null;
        var stamp = new RevisionStamp(history.NewestNumber + 1, command.At, command switch
        {
            RestoreStack => RevisionCause.Rollback,
            _ => history.Revisions.Count == 0 ? RevisionCause.Create : RevisionCause.Update,
        })
        {
            By = command.By, RestoredNumber = (command as RestoreStack)?.Number,
            Commit = command is RestoreStack restore ? history.CommitOf(restore.Number) : HistorySteps.CommitOf(command),
        };
        if (series is { HasRevision: true })
            (stamp, history) = (history.Revisions[^1].Stamp, history with { Revisions = [.. history.Revisions.SkipLast(1)] });
        var changes = Difference(history.ItemsAt(history.NewestNumber), items);
        var hasRevision = changes.Count > 0 || series is { HasRevision: true };
        return (hasRevision ? history.Append(new(stamp, changes)) : history) with
        {
            Series = isComplete ? null : new(command.By, command.At, [.. series?.Keys ?? [], .. written], hasRevision),
        };
    }

    private static List<StackItem> Difference(SortedDictionary<string, StackItem> earlier, List<StackItem> now)
    {
        var changed = now.Where(item => !earlier.Remove(item.Key, out var old) || !IsSame(old, item)).ToList();
        return [.. changed.Concat(earlier.Values.Select(gone => new StackItem(gone.Kind, gone.Name, "")))
            .OrderBy(item => item.Key, StringComparer.Ordinal)];
    }

    private static bool IsSame(StackItem a, StackItem b) => a.Id == b.Id
        && (a.Service is not { } old || old.Stamp.Number == b.Service!.Stamp.Number || SpecEquivalence.IsSame(old.Spec, b.Service.Spec));

    /// <summary>The items that the entry wrote, each with the stack that it was in and the one that it is in.</summary>
    private static IEnumerable<(string Stack, string Key)> Written(ClusterState before, ClusterState now)
    {
        var services = now.Services.ChangesSince(before.Services)
            .Where(c => c.Before?.SpecVersion != c.After?.SpecVersion || c.Before?.PendingDelete != c.After?.PendingDelete)
            .SelectMany(c => new[] { c.Before, c.After }).OfType<Service>().Where(s => !s.PendingDelete)
            .Select(s => (s.Spec.Labels, Key: StackItem.KeyOf(StackItem.ServiceKind, s.Spec.Name)));
        var payloads = StoredKinds.Secrets.Changes(before, now).Concat(StoredKinds.Configs.Changes(before, now))
            .SelectMany(c => new[] { c.Before, c.After }).OfType<StoredPayload>()
            .Select(p => (p.Content.Labels, Key: StackItem.KeyOf(p.Noun, p.Content.Name)));
        return from item in services.Concat(payloads)
               let stack = item.Labels.GetValueOrDefault(StackSpec.NamespaceLabel)
               where stack is not null
               select (stack, item.Key);
    }
}
