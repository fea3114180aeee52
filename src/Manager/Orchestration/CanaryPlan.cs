using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Manager.Orchestration;

/// <summary>Decides when an update's canary runs, when the other slots follow, and what becomes of a canary that fails.</summary>
internal static class CanaryPlan
{
    /// <summary>
    /// The number of slots that the update may still take; null if no canary limits it. A canary that has begun to wait never takes the
    /// last slot, so scaling down does not promote it.
    /// </summary>
    internal static int? SlotsLeft(ServiceContext context, UpdateProgress progress)
    {
        if (context.Canary is not { } canary || !progress.HasPlacedNext)
            return null;
        var max = context.Service.UpdateStatus?.CanarySince is null ? int.MaxValue : progress.Included - 1;
        return Math.Max(0, (int)Math.Min(canary.Replicas, (ulong)max) - progress.Taken);
    }

    /// <summary>Every canary task runs, and the other slots wait.</summary>
    internal static bool IsRunning(ServiceContext context, UpdateProgress progress) =>
        SlotsLeft(context, progress) == 0 && progress is { Busy: 0, OnProbation: 0 };

    /// <summary>The time at which the update goes on by itself; null if it does not.</summary>
    internal static DateTimeOffset? EndsAt(ServiceContext context) =>
        context.Canary is { For.Ticks: > 0 } canary && context.Service.UpdateStatus?.CanarySince is { } since
            ? context.State.CountedFrom(since) + canary.For
            : null;

    /// <summary>The status after the canary has begun or ended; null if neither is due.</summary>
    internal static UpdateStatus? Plan(ServiceContext context, UpdateProgress progress)
    {
        var status = context.Service.UpdateStatus!;
        return !IsRunning(context, progress) ? null
            : status.CanarySince is null
                ? UpdatePlan.WithWait(context, status with { CanarySince = context.Now }, Explain(context, progress))
            : EndsAt(context) <= context.Now ? status with { IsPromoted = true }
            : null;
    }

    /// <summary>
    /// The steps that stop a failed canary's tasks at once, and give their slots the version that serves in the other slots. A task with
    /// data or an identity of its own stays: the old version may not read what the new one wrote, and its stop could cost a quorum.
    /// </summary>
    internal static IReadOnlyList<SlotDecision> Revert(ServiceContext context)
    {
        var spec = context.Service.Spec;
        if (context is not { Canary: not null, StableTask: { } stable } || !context.KeepsVersionOf(stable)
            || TaskVolumes.WritesStorage(spec.TaskTemplate) || MemberSets.AreNamedBySlot(spec) || KeptAddresses.AreUsedBy(spec))
            return [];
        return
        [
            .. from id in context.Index.Slots.Keys
               let slot = new Slot(context, id)
               where slot.IsUpdatable && slot.Tasks[^1].DesiredState < TaskState.Remove && slot.Tasks.Any(context.HasNewestVersion)
               select SlotDecision.Desire(TaskState.Shutdown, slot.Live.Where(context.HasNewestVersion)) with
               {
                   Create = slot.Live.All(context.HasNewestVersion) ? slot.CreateTask(TaskState.Ready, stable) : null,
               },
        ];
    }

    internal static string Explain(ServiceContext context, UpdateProgress progress)
    {
        var slots = FormattableString.Invariant($"the new version runs in {progress.Taken} of {progress.Included} slots");
        return context.Canary!.For > TimeSpan.Zero
            ? $"waits for the end of its canary's time: {slots}"
            : $"waits for \"orch service promote {context.Service.Spec.Name}\": {slots}";
    }
}
