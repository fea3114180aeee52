using System.Collections.Immutable;
using Orchestrator.Cli.Commands.Progress;
using Orchestrator.Cli.Commands.Tasks;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Top;

/// <summary>The tables of a page, filtered and sorted as the user asked.</summary>
internal static class TopTablesPlan
{
    internal static ImmutableArray<TopTable> Of(TopView view, Glance glance, DateTimeOffset now) => view switch
    {
        { Page: TopPage.Cluster } =>
        [
            // Keeps its own order: the failure that explains most comes first.
            glance.Failing with
            {
                Rows = Matching(glance.Failing, view), Empty = view.Filter.Length > 0 ? "No failure matches." : glance.Failing.Empty,
            },
            glance.Nodes with { Rows = Sorted(Matching(glance.Nodes, view), view.Order) },
            glance.Services with { Rows = Sorted(Matching(glance.Services, view), view.Order) },
        ],
        { Page: TopPage.Tasks, Of: { } subject } => [TasksOf(subject, view, glance.Sight, now)],
        _ => [],
    };

    private static ImmutableArray<TopRow> Matching(TopTable table, TopView view) => [.. table.Rows.Where(r => r.Matches(view.Filter))];

    private static ImmutableArray<TopRow> Sorted(ImmutableArray<TopRow> rows, TopOrder order)
    {
        var named = rows.OrderBy(r => r.Cells[0], StringComparer.Ordinal).ThenByDescending(r => r.Changed);
        return
        [
            .. order switch
            {
                TopOrder.State => named.OrderBy(r => r.Mood switch { Mood.Bad => 0, Mood.Busy => 1, Mood.Faint => 3, _ => 2 }),
                TopOrder.Tasks => named.OrderByDescending(r => r.Tasks),
                TopOrder.Changed => named.OrderByDescending(r => r.Changed),
                _ => named,
            },
        ];
    }

    private static TopTable TasksOf(Subject subject, TopView view, ClusterSight sight, DateTimeOffset now)
    {
        var tasks = subject.Kind == SubjectKind.Node
            ? sight.Tasks.Where(t => t.NodeId.Value == subject.Id)
            : sight.TasksOf[new(subject.Id)];
        var newest = tasks.GroupBy(NameOf, StringComparer.Ordinal).Select(g => g.MaxBy(t => (t.CreatedAt, t.Version.Index))!.Id)
            .ToHashSet();
        var table = new TopTable(
            ["TASKS", "NODE", "STATE", "SINCE", "REASON"], [.. tasks.Select(t => OfTask(t, !newest.Contains(t.Id), sight, now))],
            view.Filter.Length > 0 ? "No task matches." : $"{subject.Name} has no tasks.");
        return table with { Rows = Sorted(Matching(table, view), view.Order) };
    }

    private static string NameOf(ServiceTask task) => $"{task.ServiceName}.{TaskPlace.Of(task)}";

    /// <param name="isFormer">Another task has replaced it.</param>
    private static TopRow OfTask(ServiceTask task, bool isFormer, ClusterSight sight, DateTimeOffset now)
    {
        var (name, state) = (NameOf(task), task.Status.State);
        return new(
            $"task {task.Id.Value}",
            new(SubjectKind.Task, task.Id.Value, name),
            [
                ShownText.Clean(name),
                ShownText.Clean(sight.NodeName(task.NodeId)),
                state.ToString().ToLowerInvariant(),
                GlancePlan.Age(task.Status.Timestamp, now),
                ShownText.Clean(state is TaskState.Failed or TaskState.Rejected ? Convergence.Why(task) : task.Status.Err ?? ""),
            ])
        {
            Mood = isFormer && state.IsTerminal() ? Mood.Faint
                : state is TaskState.Failed or TaskState.Rejected ? Mood.Bad
                : state.IsTerminal() ? Mood.Faint
                : state == TaskState.Running ? Mood.Good
                : Mood.Busy,
            Changed = task.Status.Timestamp,
        };
    }
}
