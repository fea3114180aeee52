using System.Collections.Immutable;
using System.Globalization;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Manager.Dispatch.Autoscaling;

/// <summary>The leader's record of one service from one plan to the next. A new leader begins with an empty one.</summary>
/// <param name="Peaks">The needs of the cooldown that no later need has reached: the highest first, and the present one last.</param>
/// <param name="Finding">The problem that the last plan found, which may not be stored yet.</param>
internal sealed record AutoscaleHistory(
    ImmutableArray<(ulong Replicas, DateTimeOffset Until)> Peaks, string? Finding, DateTimeOffset FindingSince)
{
    /// <summary>The time from which the finding has had the same details too.</summary>
    internal DateTimeOffset TextSince { get; init; }

    internal static AutoscaleHistory Empty { get; } = new([], null, default);
}

/// <summary>The result of one plan. Without a command, the status stays.</summary>
internal sealed record AutoscaleStep(SetAutoscaleStatus? Command, AutoscaleHistory History, DateTimeOffset WakeAt);

/// <summary>
/// Decides the count of one autoscaled service. It rises at once to what the samples prove. It falls only to the highest need of a whole
/// cooldown, in which missing samples count as a need for the present replicas.
/// </summary>
internal static class AutoscalePlan
{
    /// <summary>The count rises at this multiple of the target, and falls to what is enough at the target. Between them it stays.</summary>
    internal const double Tolerance = 1.1;

    /// <summary>A problem is stored, and cleared, when the finding has been the same for this long.</summary>
    internal static readonly TimeSpan ProblemDelay = TimeSpan.FromSeconds(15);

    /// <summary>The time between two plans of a service whose samples do not change much.</summary>
    internal static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>A longer time without a plan is a stall or a jump of the clock, after which the cooldown begins again.</summary>
    private static readonly TimeSpan MaxGap = TimeSpan.FromSeconds(30);

    /// <summary>After this many tasks have ended, a service that is not in use may fall to zero although it has never served.</summary>
    private const int MaxFailedStarts = 3;

    internal static AutoscaleStep Plan(AutoscaleContext context, AutoscaleHistory history)
    {
        var (service, now, demands) = (context.Service, context.Now, DemandPlan.Plan(context));
        var isContinued = history.Peaks is [.., var last] && now - last.Until <= MaxGap;
        var need = Math.Max(demands.Select(demand => Count(context, demand, demand.High)).DefaultIfEmpty().Max(), Floor(context));
        var peaks = Record(isContinued ? history.Peaks : [(context.Replicas, now)], need, context);

        var highest = demands.Where(demand => demand.Low > context.Replicas * (demand.IsExact ? 1 : Tolerance)).MaxBy(demand => demand.Low);
        var isShort = highest is not null;
        var unplaced = FindUnplaced(context);
        var (replicas, reason) = isShort && unplaced is null ? Rise(context, highest!) : Fall(context, peaks[0].Replicas);
        if (replicas == 0 && FindReasonToRun(context) is { } needed)
            (replicas, reason) = (1, needed);

        var finding = FindProblem(context, demands, unplaced, isShort && replicas == context.Replicas);
        var since = isContinued && KindOf(finding) == KindOf(history.Finding) ? history.FindingSince : now;
        var stored = service.AutoscaleStatus?.Problem;
        var isLasting = now - since >= ProblemDelay && now - since >= context.Timing.MaxAge;
        var textSince = isContinued && finding == history.Finding ? history.TextSince : now;

        // The error of a metric's command is the advice, so a repair that leads to another error has to show.
        var hasNewError = KindOf(finding) == MetricPlan.Unknown && now - textSince >= ProblemDelay;
        var problem = isLasting && (KindOf(finding) != KindOf(stored) || hasNewError) ? finding : stored;
        var command = replicas == context.Replicas && problem == stored ? null
            : new SetAutoscaleStatus(service.Id, service.SpecVersion.Index, replicas, replicas == context.Replicas ? null : reason, problem)
            {
                At = now,
                BusySlots = replicas > 0 && replicas < context.Replicas ? BusySlotPlan.Plan(context) : null,
            };
        var peakEnds = peaks[0].Until + context.Cooldown;
        var next = new AutoscaleHistory(peaks, finding, since) { TextSince = textSince };
        return new(command, next, peaks.Length > 1 && peakEnds < now + Interval ? peakEnds : now + Interval);
    }

    private static (ulong Replicas, string Reason) Rise(AutoscaleContext context, Demand demand)
    {
        var wanted = Math.Max(Count(context, demand, demand.Low), context.Replicas);
        var more = Math.Min(wanted - context.Replicas, (ulong)Math.Clamp(context.FreeTasks, 0, context.Quota?.Replicas ?? long.MaxValue));
        return (context.Replicas + more, context.Replicas == 0 && !demand.IsExact ? "a request has arrived" : demand.Reason);
    }

    private static (ulong Replicas, string Reason) Fall(AutoscaleContext context, ulong peak)
    {
        var (replicas, time) = (context.Config.Clamp(peak), AutoscaleOptions.Format(context.Cooldown));
        var idle = context.Config.StartsWithoutRequests ? "nothing has needed a replica" : "no request";
        return replicas >= context.Replicas || IsUpdating(context) ? (context.Replicas, "")
            : replicas == 0 ? (0, $"{idle} for {time}")
            : (replicas, string.Create(CultureInfo.InvariantCulture, $"the load has needed at most {Math.Max(1, peak)} for {time}"));
    }

    /// <summary>
    /// A running task always has some load, so with a minimum of 0 the sampled measures decide only above one replica, and
    /// <see cref="Floor"/> decides on the last one.
    /// </summary>
    private static ulong Count(AutoscaleContext context, Demand demand, double replicas)
    {
        var count = (ulong)Math.Min(Math.Ceiling(demand.IsExact ? replicas : replicas - 1e-9), context.Config.Max);
        return count > 1 || demand.IsExact ? count : 0;
    }

    /// <summary>At zero, a paused update would lose the version that works.</summary>
    private static ulong Floor(AutoscaleContext context) => context.Replicas > 0 && (context.Config.Min != 0
        || context.Loads.SumRequests(context.Service.Id) is not null || context.UncountedRequests is not null
        || context.Service is { UpdateStatus.IsPaused: true, PreviousSpec: not null } or { UpdateStatus.State: UpdateState.RollbackPaused }
        || IsStarting(context) || context.ActiveDependent is not null) ? 1UL : 0;

    /// <summary>A service is idle only while it could respond, so the cooldown does not run before a task serves.</summary>
    private static bool IsStarting(AutoscaleContext context) =>
        context.Index.Counts is { Serving: 0, Live: > 0 } tasks && tasks.Failed + tasks.Complete < MaxFailedStarts;

    private static string? FindReasonToRun(AutoscaleContext context) =>
        context.Now - context.LastRequest < context.Cooldown ? "a request has arrived"
        : context.MissingRoute is { } missing ? missing
        : context.ActiveDependent is { } dependent ? $"service {dependent.Spec.Name} depends on it"
        : null;

    /// <summary>The last need has lasted until now.</summary>
    private static ImmutableArray<(ulong Replicas, DateTimeOffset Until)> Record(
        ImmutableArray<(ulong Replicas, DateTimeOffset Until)> peaks, ulong need, AutoscaleContext context) =>
    [
        .. peaks.SetItem(peaks.Length - 1, (peaks[^1].Replicas, context.Now))
            .Where(peak => peak.Replicas > need && peak.Until + context.Cooldown > context.Now),
        (need, context.Now),
    ];

    /// <summary>A fall could remove the slots that an update or a canary watches. A new spec precedes its update's status.</summary>
    private static bool IsUpdating(AutoscaleContext context) => context.Service.UpdateStatus?.IsInProgress
        ?? context.Index.Templates.Any(t => t.Tasks.Live > 0 && !ReferenceEquals(t.Template, context.Service.Spec.TaskTemplate));

    /// <summary>The scheduler's explanation for a replica that has no node; null if all have one.</summary>
    private static string? FindUnplaced(AutoscaleContext context) => context.Index.SlotsWithErrors.Keys
        .Select(slot => context.State.Tasks.InSlot(context.Service.Id, slot))
        .Where(slot => !slot.Any(task => task.IsLive && task.OccupiesNode))
        .SelectMany(slot => slot).FirstOrDefault(task => task is { IsLive: true, Status: { State: < TaskState.Assigned, Err: not null } })
        ?.Status.Err;

    /// <param name="isHeldBack">The load needs more replicas, and the count does not rise.</param>
    private static string? FindProblem(AutoscaleContext context, List<Demand> demands, string? unplaced, bool isHeldBack)
    {
        var config = context.Config;
        if (unplaced is not null && context.Replicas > (config.Min ?? 1))
            return $"no node can take another replica: {unplaced}";
        if (config.MeasuresRoutes && context.UncountedRequests is { } uncounted)
            return $"the requests are not known: {uncounted}";
        if (demands.Find(demand => demand.Problem is not null) is { } incomplete)
            return incomplete.Problem;
        if (isHeldBack && context.Replicas < config.Max && context.Quota is { Replicas: 0, User: var user })
            return $"the load needs more replicas, but the quota of user {user} allows no more";
        return !isHeldBack || config.Max <= Math.Max(1, config.Min ?? 1) ? null
            : context.Replicas == config.Max
                ? string.Create(CultureInfo.InvariantCulture, $"the load needs more than the maximum of {config.Max} replicas")
            : context.FreeTasks <= 0 ? "the load needs more replicas, but the cluster is at its limit of tasks"
            : null;
    }

    /// <summary>The details after the colon may change while the problem stays the same.</summary>
    private static string? KindOf(string? problem) => problem?.Split(':', 2)[0];
}
