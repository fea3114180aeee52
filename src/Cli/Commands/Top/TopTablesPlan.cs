using System.Collections.Immutable;
using Orchestrator.Cli.Commands.Tasks;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Cli.Commands.Top;

/// <summary>The tables of a page, filtered and sorted as the user asked.</summary>
internal static class TopTablesPlan
{
    internal static ImmutableArray<TopTable> Build(TopView view, Overview overview, DateTimeOffset now) => view switch
    {
        { Page: TopPage.Cluster } =>
        [
            // Keeps its own order: the failure that explains most comes first.
            overview.Failing with
            {
                Rows = Matching(overview.Failing, view), Empty = view.Filter.Length > 0 ? "No failure matches." : overview.Failing.Empty,
            },
            overview.Nodes with { Rows = Sorted(Matching(overview.Nodes, view), view.Order) },
            overview.Services with { Rows = Sorted(Matching(overview.Services, view), view.Order) },
            .. new[] { overview.Routes }.Where(routes => !routes.Rows.IsEmpty)
                .Select(routes => routes with { Rows = Sorted(Matching(routes, view), view.Order) }),
        ],
        { Page: TopPage.Tasks, Subject: { } subject } => [TasksOf(subject, view, overview.Snapshot, now)],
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
                TopOrder.State =>
                    named.OrderBy(r => r.Severity switch { Severity.Bad => 0, Severity.Busy => 1, Severity.Faint => 3, _ => 2 }),
                TopOrder.Tasks => named.OrderByDescending(r => r.Tasks),
                TopOrder.Changed => named.OrderByDescending(r => r.Changed),
                _ => named,
            },
        ];
    }

    private static TopTable TasksOf(Subject subject, TopView view, ClusterSnapshot snapshot, DateTimeOffset now)
    {
        var tasks = subject.Kind == SubjectKind.Node
            ? snapshot.Tasks.Where(t => t.NodeId.Value == subject.Id)
            : snapshot.TasksOf[new(subject.Id)];
        var newest = tasks.GroupBy(NameOf, StringComparer.Ordinal).Select(g => g.MaxBy(t => (t.CreatedAt, t.Version.Index))!.Id)
            .ToHashSet();
        var table = new TopTable(
            ["TASKS", "NODE", "STATE", "SINCE", "REASON"], [.. tasks.Select(t => RowForTask(t, !newest.Contains(t.Id), snapshot, now))],
            view.Filter.Length > 0 ? "No task matches." : $"{subject.Name} has no tasks.");
        return table with { Rows = Sorted(Matching(table, view), view.Order) };
    }

    private static string NameOf(ServiceTask task) => $"{task.ServiceName}.{TaskSlotKey.From(task)}";

    /// <param name="isFormer">Another task has replaced it.</param>
    private static TopRow RowForTask(ServiceTask task, bool isFormer, ClusterSnapshot snapshot, DateTimeOffset now)
    {
        var (name, state) = (NameOf(task), task.Status.State);
        return new(
            $"task {task.Id.Value}",
            new(SubjectKind.Task, task.Id.Value, name),
            [
                DisplayText.Clean(name),
                DisplayText.Clean(snapshot.NodeName(task.NodeId)),
                state.ToString().ToLowerInvariant(),
                OverviewPlan.Age(task.Status.Timestamp, now),
                DisplayText.Clean(ErrorText.Simplify(state is TaskState.Failed or TaskState.Rejected
                    ? TaskFaults.FailureReason(task)
                    : TaskFaults.Describe(task.Status) ?? "")),
            ])
        {
            Severity = TaskRow.SeverityOf(task, isFormer),
            Changed = task.Status.Timestamp,
        };
    }
}
