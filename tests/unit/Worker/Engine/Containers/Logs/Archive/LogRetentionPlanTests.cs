using Orchestrator.Runtime;
using Orchestrator.Worker.Engine.Containers.Logs.Archive;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers.Logs.Archive;

public sealed class LogRetentionPlanTests
{
    private const long MiB = 1 << 20, Small = 8192;

    private static readonly DateTimeOffset Now = new(2026, 1, 10, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public void A_log_expires_by_its_last_line() =>
        Assert.Equal(["old Expired 0"], Plan(new(), Log("old", "web", 169, Small), Log("new", "web", 167, Small)));

    [Fact]
    public void A_noisy_service_loses_the_beginning_of_its_log_and_takes_nothing_from_a_quiet_one() => Assert.Equal(
        [$"noise OverSize {9 * MiB}"],
        Plan(new() { MaxBytes = 10 * MiB }, Log("quiet", "db", 100, MiB), Log("noise", "web", 1, 500 * MiB)));

    [Fact]
    public void A_crash_loop_keeps_its_first_and_its_last_failures() => Assert.Equal(
        ["second OverSize 0", "third OverSize 0"],
        Plan(
            new() { MaxBytes = 3 * Small }, Log("before", "web", 9, Small), Log("first", "web", 8, Small, TaskEnding.Failed),
            Log("second", "web", 7, Small, TaskEnding.Repeated), Log("third", "web", 6, Small, TaskEnding.Repeated),
            Log("last", "web", 5, Small, TaskEnding.Repeated)));

    [Fact]
    public void A_crash_outlasts_newer_logs_of_tasks_that_ended_well() => Assert.Equal(
        ["long OverSize 0", "short OverSize 0"],
        Plan(
            new() { MaxBytes = Small }, Log("crash", "web", 9, Small, TaskEnding.Failed), Log("long", "web", 2, 9 * MiB),
            Log("short", "web", 1, Small)));

    [Fact]
    public void A_service_keeps_a_limited_number_of_logs_and_a_size_of_zero_keeps_none()
    {
        TaskLog[] logs = [.. Enumerable.Range(0, LogRetention.MaxTasksOfService + 1).Select(i => Log($"t{i}", "cron", i / 100.0, Small))];
        Assert.Equal([$"t{LogRetention.MaxTasksOfService} OverSize 0"], Plan(new(), logs));
        Assert.Equal(logs.Length, Plan(new() { MaxBytes = 0 }, logs).Count);
    }

    private static TaskLog Log(string task, string service, double hours, long bytes, TaskEnding ending = TaskEnding.Normal) =>
        new(new(new(task), new(service), 1, 0), "/log", LogFormat.Json) { To = Now.AddHours(-hours), Bytes = bytes, Ending = ending };

    private static List<string> Plan(LogRetention limits, params TaskLog[] logs) =>
    [
        .. LogRetentionPlan.Plan(logs, limits, Now).Select(step => $"{step.Log.Task.Id} {step.Loss} {step.KeptBytes}")
            .Order(StringComparer.Ordinal),
    ];
}
