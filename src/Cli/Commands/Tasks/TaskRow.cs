using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Cli.Commands.Tasks;

/// <summary>A task as <c>service ps</c>, <c>stack ps</c> and <c>node ps</c> show it.</summary>
/// <param name="IsFormer">The row above it is a newer task of the same slot.</param>
internal sealed record TaskRow(ServiceTask Task, string Name, string Node, bool IsFormer)
{
    private const int MaxErrorLength = 30;

    /// <summary>The task's node is down, so the state that it last reported may be over.</summary>
    internal bool IsNodeDown { get; init; }

    private bool IsLost => IsNodeDown && !Task.Status.State.IsTerminal();

    private Severity StateSeverity => IsLost ? Severity.Bad : SeverityOf(Task, IsFormer);

    /// <param name="isFormer">Another task has replaced it.</param>
    internal static Severity SeverityOf(ServiceTask task, bool isFormer) => task.Status.State switch
    {
        TaskState.Failed or TaskState.Rejected when !isFormer => Severity.Bad,
        var state when state.IsTerminal() => Severity.Faint,
        TaskState.Running when !task.Status.NotReady => Severity.Good,
        _ => Severity.Busy,
    };

    /// <summary>Sorts tasks by service and slot, and within a slot from new to old.</summary>
    internal static IReadOnlyList<TaskRow> Order(
        IReadOnlyList<ServiceTask> tasks, Func<ServiceTask, string> service, Func<NodeId, string> node)
    {
        var rows = new List<TaskRow>();
        var slots = tasks
            .GroupBy(t => (Service: service(t), t.Slot, Place: TaskSlotKey.From(t)))
            .OrderBy(g => g.Key.Service, StringComparer.Ordinal)
            .ThenBy(g => g.Key.Slot)
            .ThenBy(g => g.Key.Place, StringComparer.Ordinal);
        foreach (var slot in slots)
        {
            foreach (var task in slot.OrderByDescending(t => t.CreatedAt).ThenByDescending(t => t.Version.Index))
            {
                var name = $"{slot.Key.Service}.{slot.Key.Place}";
                rows.Add(new TaskRow(
                    task, name, task.NodeId.Value is { Length: > 0 } ? node(task.NodeId) : "", rows.Count > 0 && rows[^1].Name == name));
            }
        }
        return rows;
    }

    /// <summary>Docker's table. It has further columns for a task's next attempt, the reason of its move, and its clean start.</summary>
    internal static Listing<TaskRow> Listing(IReadOnlyList<TaskRow> rows, bool noTrunc, DateTimeOffset now) => new(
        [
            new("ID", "ID", r => CellFormat.Id(r.Task.Id.Value, noTrunc)),
            new("Name", "NAME", r => r.Name) { InTable = r => r.IsFormer ? $" \\_ {r.Name}" : r.Name },
            new("Image", "IMAGE", r => CellFormat.Image(r.Task.Spec.ContainerSpec?.Image ?? "", noTrunc)),
            new("Node", "NODE", r => r.Node),
            new("DesiredState", "DESIRED STATE", r => r.Task.DesiredState.ToString()) { BriefHeader = "DESIRED" },
            new("CurrentState", "CURRENT STATE", r => State(r.Task, now))
            {
                OnTerminal = r => r.IsLost ? "Unknown" : State(r.Task, now),
                Severity = r => r.StateSeverity,
                Brief = Humanized.Abbreviate,
            },
            new("Error", "ERROR", r => Error(TaskFaults.Describe(r.Task.Status), noTrunc))
            {
                OnTerminal = r => r.IsLost ? $"its node {r.Node} is down" : TaskFaults.Describe(r.Task.Status) ?? "",
                Severity = r => r.StateSeverity is var severity and not Severity.Good ? severity : Severity.Busy,
            },
            new("Ports", "PORTS", r => CellFormat.HostPorts(r.Task)),
            new("NextAttempt", "NEXT ATTEMPT", r => NextAttempt(r.Task, now))
            {
                OnTerminal = r => r.Task.Status.GivenUp is { } why ? $"not tried again: {why}"
                    : NextAttempt(r.Task, now) is { Length: > 0 } next ? $"next attempt {next}" : "",
                Severity = _ => Severity.Plain,
            },
            new("CleanStart", "CLEAN START", r => r.Task.Status.CleanStart ?? "")
            {
                OnTerminal = r => r.Task.Status.CleanStart is { } why ? $"started with the image's files: {why}" : "",
                Severity = _ => Severity.Faint,
            },
            new("Moved", "MOVED", r => Moved(r.Task) ?? "") { Severity = _ => Severity.Faint },
        ],
        ["ID", "Name", "Image", "Node", "DesiredState", "CurrentState", "Error", "Ports",
            .. rows.Any(r => NextAttempt(r.Task, now).Length > 0) ? new[] { "NextAttempt" } : [],
            .. rows.Any(r => r.Task.Status.CleanStart is not null) ? new[] { "CleanStart" } : [],
            .. rows.Any(r => Moved(r.Task) is not null) ? new[] { "Moved" } : []])
    {
        Terminal = new() { Optional = ["DesiredState", "Image", "ID", "Ports"], Errors = ["Error", "NextAttempt", "CleanStart", "Moved"] },
    };

    private static string? Moved(ServiceTask task) => task switch
    {
        { PreemptedBy: { } name } => $"preempted by {name}",
        { Replaces.IsStandIn: true } => "started as a stand-in when a node fell silent",
        _ => task.Replaces?.Reason,
    };

    private static string State(ServiceTask task, DateTimeOffset now) =>
        $"{task.Status.State} {Humanized.Ago(task.Status.Timestamp, now).ToLowerInvariant()}";

    private static string NextAttempt(ServiceTask task, DateTimeOffset now) => task.Status switch
    {
        { GivenUp: { } why } => $"none: {why}",
        { NextAttempt: { } next } when next > now => $"in {HumanDuration.Format(next - now).ToLowerInvariant()}",
        _ => "",
    };

    private static string Error(string? error, bool noTrunc)
    {
        if (string.IsNullOrEmpty(error))
            return "";
        var line = error.ReplaceLineEndings(" ");
        return !noTrunc && line.Length > MaxErrorLength ? $"\"{line[..(MaxErrorLength - 1)]}…\"" : $"\"{line}\"";
    }
}
