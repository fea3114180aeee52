using Orchestrator.Manager.Orchestration;
using Orchestrator.Manager.State.Commands;

namespace Orchestrator.Manager.Leadership;

/// <summary>
/// The bounds of one turn, and so of its log entry. Apply runs inside Raft's loop on every manager, and every other write waits behind it.
/// </summary>
internal static class TurnLimits
{
    /// <summary>The most tasks that each stage of a turn changes. A task counts more than once if its step has long texts.</summary>
    internal const int MaxTasks = 400;

    /// <summary>The most slots that a turn plans. Most of them need nothing: a task has only reported its state.</summary>
    internal const int MaxSlots = 4 * MaxTasks;

    /// <summary>A service is served until it has used this fraction of either bound. Then it is the next one's turn.</summary>
    internal const int Shares = 4;

    /// <summary>About the size of the steps of one task in an entry.</summary>
    private const int BytesPerTask = 256;

    internal static int Weigh(SlotDecision decision) => decision.Count + ((decision.Explain?.Error.Length ?? 0) / BytesPerTask);

    /// <summary>
    /// Cuts the commands of an allocator or of the scheduler to the bound. What is left out still waits, and the change that is kept wakes
    /// it.
    /// </summary>
    internal static IEnumerable<Command> Trim(IReadOnlyList<Command> commands) =>
        TakeWeight(commands, Weigh).Select(command => command switch
        {
            ExplainTasks explain => explain with { Tasks = [.. TakeWeight(explain.Tasks, t => 1 + (t.Error.Length / BytesPerTask))] },
            AttachTasks attach => attach with { Tasks = [.. TakeWeight(attach.Tasks, t => 1 + (Bytes(t) / BytesPerTask))] },
            _ => command,
        });

    private static int Weigh(Command command) => command switch
    {
        SetServicePorts ports => ports.Ports.Count,
        SetSlotAddresses slots => slots.Addresses.Count,
        _ => 0,
    };

    private static int Bytes(TaskAttachments task) => task.Attachments.Sum(a => 100 + a.Aliases.Sum(alias => alias.Length));

    /// <summary>Takes at least one item.</summary>
    private static IEnumerable<T> TakeWeight<T>(IEnumerable<T> items, Func<T, int> weigh)
    {
        var weight = 0;
        foreach (var item in items)
        {
            yield return item;
            if ((weight += weigh(item)) >= MaxTasks)
                yield break;
        }
    }
}
