using Orchestrator.Shared.Model;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Tests.Unit.Shared.Validation;

public sealed class ScheduleValidationTests
{
    private static readonly ServiceSpec Job = new()
    {
        Name = "report", Mode = new() { GlobalJob = new() }, TaskTemplate = new() { ContainerSpec = new() { Image = "job:1" } },
    };

    [Theory]
    [InlineData("orch.schedule=0 0 30 2 *", "names a day that does not exist")]
    [InlineData("orch.schedule=* * * * * *", "at most once a minute")]
    [InlineData("orch.schedule=@every_second", "at most once a minute")]
    [InlineData("orch.schedule=@every 1s", "expected five fields")]
    [InlineData("orch.schedule=", "expected five fields")]
    [InlineData("orch.schedule.zone=UTC", "needs the label 'orch.schedule'")]
    [InlineData("orch.schedule=@daily,orch.schedule.cron=@hourly", "set one of them")]
    [InlineData("orch.schedule=@daily,orch.schedule.zone=Europe/Berln", "unknown time zone")]
    [InlineData("orch.schedule=@daily,orch.schedule.zone=europe/berlin", "unknown time zone")]
    [InlineData("orch.schedule=@daily,orch.schedule.zone=localtime", "unknown time zone")]
    [InlineData("orch.schedule=@daily,orch.schedule.zone=Europe", "unknown time zone")]
    [InlineData("orch.schedule=@daily,orch.schedule.zone=", "unknown time zone")]
    [InlineData("orch.schedule=@daily,orch.schedule.overlap=allow", "only one runs at a time")]
    [InlineData("orch.schedule=@daily,orch.schedule.timeout=5", "must be a duration")]
    [InlineData("orch.schedule=@daily,orch.schedule.deadline=1ms", "from 1s to 365 days")]
    [InlineData("orch.schedule=@daily,orch.schedule.history=0", "from 1 to 100")]
    [InlineData("orch.schedule=@daily,orch.schedule.timezone=UTC", "is unknown")]
    public void A_wrong_label_is_one_problem(string labels, string reason) =>
        Assert.Contains(reason, Assert.Single(ServiceSpecValidation.Check(With(labels))).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("UTC")]
    [InlineData("Etc/UTC")]
    [InlineData("Etc/GMT+5")]
    [InlineData("Europe/Berlin")]
    [InlineData("America/Argentina/Buenos_Aires")]
    public void A_zone_of_the_database_is_accepted(string zone) =>
        Assert.Empty(ServiceSpecValidation.Check(With($"orch.schedule.cron=@daily,orch.schedule.zone={zone}")));

    [Fact]
    public void All_problems_of_a_schedule_name_their_members()
    {
        var schedule = new JobSchedule { Cron = "x", Zone = "x", Deadline = TimeSpan.MinValue, Timeout = TimeSpan.MaxValue, History = 101 };
        var problems = ServiceSpecValidation.Check(Job with { Mode = new(), Orch = new() { Schedule = schedule } });
        Assert.Equal(
            ["", ".Cron", ".Zone", ".Deadline", ".Timeout", ".History"],
            problems.Select(p => p.Where.Replace("Orch.Schedule", "", StringComparison.Ordinal)));
    }

    [Fact]
    public void Labels_must_agree_with_the_own_schedule()
    {
        var spec = With("orch.schedule=@daily");
        Assert.Empty(ServiceSpecValidation.Check(spec with { Orch = new() { Schedule = new() { Cron = "@daily" } } }));
        Assert.Single(ServiceSpecValidation.Check(spec with { Orch = new() { Schedule = new() { Cron = "@hourly" } } }));
    }

    private static ServiceSpec With(string labels) => Job with
    {
        Labels = labels.Split(',').Select(pair => pair.Split('=')).ToDictionary(pair => pair[0], pair => pair[1], StringComparer.Ordinal),
    };
}
