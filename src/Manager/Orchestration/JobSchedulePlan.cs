using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Orchestration;

/// <summary>Turns the scheduled times of a job that have come into runs, and finds the next time. It goes by the host's clock.</summary>
/// <remarks>
/// The status has ranges of handled times instead of the last one. A clock that jumps ahead leaves a gap between two ranges, so the
/// schedule goes on in that gap when the clock is corrected, and still repeats no time.
/// </remarks>
internal static class JobSchedulePlan
{
    /// <summary>Each outage and each jump of the clock begins a range.</summary>
    private const int MaxRanges = 8;

    /// <summary>The time after which a schedule with a problem is read again: the operator may have installed its zone.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(1);

    /// <returns>A decision whose time to wake is one of the host's clock.</returns>
    internal static Decision Plan(ServiceContext context, JobSchedule schedule)
    {
        var (service, status, now) = (context.Service, context.Service.ScheduleStatus!, context.HostTime);
        var step = new AdvanceSchedule(service.Id, service.SpecVersion.Index, status.Next, status.Next)
        {
            At = context.Now, Handled = status.Handled,
        };
        if (!CronSchedule.TryParse(schedule.Cron, schedule.Zone, out var cron, out var error))
        {
            step = step with { Problem = $"the leader cannot read it: {error}" };
        }
        else
        {
            if (FirstOpenTime(status, cron, now) is { } first)
                step = WithDueTimes(step, status, schedule, cron, (first, now));
            step = WithNextTime(step, cron, now);
        }

        var isSame = step.Next == status.Next && step.Problem == status.Problem && ReferenceEquals(step.Handled, status.Handled);
        return isSame ? new([], step.Problem is null ? step.Next : now + RetryDelay) : new([step]);
    }

    /// <summary>The first time that has come and was not handled. Handled ones have come again if the clock was back for a while.</summary>
    private static DateTimeOffset? FirstOpenTime(ScheduleStatus status, CronSchedule cron, DateTimeOffset now)
    {
        if (status.Next is not { } next || next > now)
            return null;
        var passed = status.Handled.Where(range => range.Until >= next && range.From <= now).Max(range => (DateTimeOffset?)range.Until);
        var first = passed is { } until ? cron.Next(until) : next;
        return first <= now ? first : null;
    }

    /// <summary>Of several times that have come, only the last one runs: a job that is late need not do its work many times.</summary>
    private static AdvanceSchedule WithDueTimes(
        AdvanceSchedule step, ScheduleStatus status, JobSchedule schedule, CronSchedule cron,
        (DateTimeOffset First, DateTimeOffset Now) due)
    {
        const string Cause = "the cluster had no leader that could start it, or the clock was set forward";
        var last = cron.Last(due.First, due.Now);
        if (schedule.Deadline > TimeSpan.Zero && due.Now - last > schedule.Deadline)
            return step with { Runs = [Missed(last, $"its deadline has passed: {Cause}")] };
        var overlap = status.Queued ?? (schedule.Overlap == RunOverlap.Skip ? status.Running : null);
        var run = overlap is null
            ? new JobRun { State = RunState.Queued, ScheduledAt = last }
            : new JobRun { State = RunState.Skipped, ScheduledAt = last, Reason = $"run {overlap.Number} had not ended" };
        var continued = status.Handled.FirstOrDefault(range => range.Until < last && cron.Next(range.Until) == last);
        var grown = new TimeRange { From = continued?.From ?? last, Until = last };
        return step with
        {
            Runs = last == due.First ? [run] : [Missed(cron.Last(due.First, last.AddSeconds(-1)), Cause), run],
            Handled = [.. status.Handled.Where(range => range != continued).TakeLast(MaxRanges - 1), grown],
        };

        JobRun Missed(DateTimeOffset until, string reason) => new()
        {
            State = RunState.Missed, ScheduledAt = due.First, ScheduledUntil = until == due.First ? null : until, Reason = reason,
        };
    }

    /// <summary>
    /// Passes over the handled times. A range that would stop the schedule for too long comes from a broken clock. Only its last time is
    /// kept, which would run as a late one if that clock turned out to be right.
    /// </summary>
    private static AdvanceSchedule WithNextTime(AdvanceSchedule step, CronSchedule cron, DateTimeOffset now)
    {
        var (handled, next) = (step.Handled, cron.Next(now));
        while (next is { } time && handled.FirstOrDefault(range => range.Contains(time)) is { } ahead)
        {
            if (ahead.Until - time > LeaderClock.MaxLead)
                handled = [.. handled.Select(range => range == ahead ? range with { From = range.Until } : range)];
            else
                next = cron.Next(ahead.Until);
        }

        return step with { Handled = handled, Next = next, Problem = next is null ? "it has no time after the leader's clock" : null };
    }
}
