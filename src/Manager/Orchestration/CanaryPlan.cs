using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Orchestration;

/// <summary>Decides when an update's canary runs, and when the update goes on to the other slots.</summary>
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
            : status.CanarySince is null ? status with
            {
                CanarySince = context.Now, Message = ReleasedTexts.WaitMessage(Explain(context, progress)),
            }
            : EndsAt(context) <= context.Now ? status with { IsPromoted = true }
            : null;
    }

    internal static string Explain(ServiceContext context, UpdateProgress progress)
    {
        var slots = FormattableString.Invariant($"the new version runs in {progress.Taken} of {progress.Included} slots");
        return context.Canary!.For > TimeSpan.Zero
            ? $"waits for the end of its canary's time: {slots}"
            : $"waits for \"orch service promote {context.Service.Spec.Name}\": {slots}";
    }
}
