using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Shared.Validation;

/// <summary>Checks a job's schedule, in its own setting and in its labels.</summary>
public static class ScheduleValidation
{
    /// <summary>The check for a manager. A client without time zones leaves the zone to it.</summary>
    public static IReadOnlyList<Problem> CheckHostHasZones(ServiceSpec spec) =>
        ScheduleOptions.Effective(spec) is { Zone: { } zone } && !CronSchedule.HostHasZones && CronSchedule.CheckZone(zone) is { } problem
            ? [new(ScheduleOptions.Table.Locate(spec, nameof(JobSchedule.Zone)), problem)]
            : [];

    internal static void Check(ProblemCollector found, ServiceSpec spec)
    {
        found.When(!spec.Mode.IsJob && ScheduleOptions.Effective(spec) is not null, ScheduleOptions.Table.Locate(spec),
            "only a job has a schedule: set the mode replicated-job or global-job");
        found.Add(ScheduleOptions.Table.Check(spec));
    }
}
