using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Model.Failures;

/// <summary>The faults that a service's own status records.</summary>
public static class ServiceFaults
{
    /// <summary>Between two runs of a job, the result of the last one stands for its tasks.</summary>
    public static bool IsBetweenRuns(Service service) => service.ScheduleStatus is { Running: null };

    /// <summary>Null unless the last run that has a result has failed.</summary>
    public static string? DescribeRun(Service service) =>
        service.ScheduleStatus?.LastResult is { HasFailed: true } run ? ScheduleText.Describe(run) : null;

    public static string? DescribeSchedule(Service service) =>
        service.ScheduleStatus is { Problem: not null } status ? ScheduleText.DescribeNext(status) : null;
}
