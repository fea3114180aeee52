using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Manager.Orchestration;

/// <summary>The slots of a set of members in one state. All are read, which <see cref="MemberSets.MaxMembers"/> bounds.</summary>
internal sealed class MemberSet
{
    /// <summary>
    /// A member that has stopped serving counts as broken after this time. Before that it may only wait for an election, or for a peer that
    /// is being replaced.
    /// </summary>
    internal static readonly TimeSpan RecoveryTime = TimeSpan.FromSeconds(30);

    private MemberSet(ServiceContext context)
    {
        Slots = [.. context.Index.Slots.Keys.Select(id => new Slot(context, id)).Where(IsMember)];
        Absent = [.. Slots.Where(slot => !slot.Live.Any(task => Serves(context, task)))];
    }

    internal IReadOnlyList<Slot> Slots { get; }

    /// <summary>The members that have no serving task on a node that is up.</summary>
    internal IReadOnlyList<Slot> Absent { get; }

    /// <summary>The members whose stop is due, in the order in which they may stop.</summary>
    internal IReadOnlyList<Slot> Due => field ??= [.. Slots.Where(slot => QuorumPlan.NeedsTurn(slot, ReplacementPlan.Plan(slot)))];

    internal static MemberSet? Create(ServiceContext context) =>
        context.Index.HeldSlots is > 1 and <= MemberSets.MaxMembers && MemberSets.Includes(context.Service.Spec) ? new(context) : null;

    internal static bool Serves(ServiceContext context, ServiceTask task) =>
        task.IsServing && context.NodeOf(task) is { Status.State: not NodeState.Down };

    /// <summary>A slot is not a member if it has never found a node, if its work is done, or if it is that of a removed node.</summary>
    private static bool IsMember(Slot slot) => ServiceTasks.IsHeld(slot.Tasks) && slot switch
    {
        { Id.Number: 0 } when !slot.Context.State.Nodes.ContainsKey(slot.Id.Node) => false,
        { Live.IsEmpty: true } => !Completion.IsDone(slot.Tasks[^1]),
        _ => slot.Tasks.Any(t => t.RunningSince is not null)
            || !slot.Live.All(t => t.Status is { State: < TaskState.Assigned, Err: not null }),
    };
}
