using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Unit.Cli.Commands;

public sealed class ServiceRunTests
{
    private const string Queued = """{"Number":4,"State":"queued","JobIteration":{"Index":9}}""";

    private const string Ended = """
        {"ID":"t1","Spec":{},"JobIteration":{"Index":9},"Status":{"State":"failed","Err":"exit (3)","ContainerStatus":{"ExitCode":3}}}
        """;

    [Theory]
    [InlineData("""  "State":"succeeded","ExitCode":0  """, 0, "report: run 4 succeeded")]
    [InlineData("""  "State":"failed","ExitCode":3,"Reason":"exit (3)"  """, 3, "report: run 4 failed: exit (3)")]
    [InlineData("""  "State":"timed_out"  """, 124, "report: run 4 timed out")]
    [InlineData("""  "State":"replaced"  """, 1, "report: run 4 was replaced")]
    public async Task Run_exits_with_the_result_of_its_run(string result, int code, string line)
    {
        await using var fake = await StartAsync(Queued);
        fake.On("GET /services/s1/logs", "")
            .OnWatch(Change(Queued), Change($$"""{"Number":4,"JobIteration":{"Index":9},{{result}} }"""));
        var ran = await fake.RunAsync("service", "run", "report");
        Assert.Equal(code, ran.Code);
        Assert.StartsWith(line, ran.Error, StringComparison.Ordinal);
        Assert.Contains(fake.Calls, call => call.Call == "GET /services/s1/logs?run=4&stdout=1&stderr=1&notices=1&follow=1");
    }

    [Fact]
    public async Task A_detached_run_prints_its_number()
    {
        await using var fake = await StartAsync(Queued);
        Assert.Equal(new CliResult(0, "4\n", ""), await fake.RunAsync("service", "run", "-d", "report"));
    }

    [Fact]
    public async Task A_cancel_starts_no_run_and_the_run_is_listed_as_cancelled()
    {
        await using var fake = await StartAsync("""{"Number":1,"State":"failed","IsCancelled":true}""");
        fake.On("POST /orch/services/s1/cancel", "", 204);
        Assert.Equal(new CliResult(0, "report\n", ""), await fake.RunAsync("service", "run", "--cancel", "report"));
        Assert.Equal(
            "POST /orch/services/s1/cancel", Assert.Single(fake.Calls, c => c.Call.StartsWith("POST", StringComparison.Ordinal)).Call);
        Assert.Equal("cancelled\n", (await fake.RunAsync("service", "runs", "--format", "{{.State}}", "report")).Out);
    }

    [Fact]
    public async Task A_run_whose_history_a_change_has_ended_gets_the_result_of_its_tasks()
    {
        await using var fake = await StartAsync(Queued);
        fake.OnWatch(Change(Queued), $$"""{"Services":[{{Job("")}}],"Tasks":[{{Ended}}]}""".ReplaceLineEndings(""));
        var ran = await fake.RunAsync("service", "run", "-q", "report");
        Assert.Equal((3, "report: run 4 failed: exit (3)\n"), (ran.Code, ran.Error));
    }

    [Fact]
    public async Task Runs_are_listed_newest_first_with_their_results()
    {
        await using var fake = await StartAsync("""
            {"Number":1,"State":"failed","ExitCode":3,"StartedAt":"2026-01-01T00:00:00Z","EndedAt":"2026-01-01T00:01:01.52Z"},
            {"Number":2,"State":"skipped","Reason":"busy","ScheduledAt":"2026-01-01T00:01:00Z","ScheduledUntil":"2026-01-01T00:02:00Z"}
            """);
        var ran = await fake.RunAsync(
            "service", "runs", "--format", "{{.Run}}|{{.Scheduled}}|{{.Duration}}|{{.State}}|{{.ExitCode}}|{{.Reason}}", "report");
        Assert.Equal(
            "2|2026-01-01 00:01 UTC||skipped||busy (all times until 2026-01-01 00:02 UTC)\n1|on request|1m1.5s|failed|3|\n", ran.Out);
    }

    [Fact]
    public async Task A_flag_changes_its_own_member_of_the_schedule_and_none_removes_it()
    {
        await using var fake = await StartAsync(Queued);
        fake.On("POST /services/s1/update", "{}");
        Assert.Equal(
            new JobSchedule { Cron = "@daily", Zone = "Asia/Tokyo", Timeout = TimeSpan.FromHours(1) },
            (await UpdateAsync("--schedule-timeout", "1h")).Schedule);
        Assert.True((await UpdateAsync("--schedule", "none")).IsEmpty);

        async Task<ServiceExtension> UpdateAsync(string flag, string value)
        {
            Assert.Equal(0, (await fake.RunAsync("service", "update", "-d", flag, value, "report")).Code);
            var body = fake.Calls.Last(call => call.Call.StartsWith("POST", StringComparison.Ordinal)).Body;
            return ModelJson.Read<ServiceSpec>(System.Text.Encoding.UTF8.GetBytes(body)).Orch!;
        }
    }

    private static async Task<FakeEngine> StartAsync(string runs) => (await FakeEngine.StartAsync())
        .On("GET /services/report", Job(runs)).On("GET /services", "[]").On("GET /tasks", "[]")
        .On("POST /orch/services/s1/run", Queued, 201);

    private static string Change(string runs) => $$"""{"Services":[{{Job(runs)}}]}""".ReplaceLineEndings("");

    private static string Job(string runs) => $$"""
        {"ID":"s1","ScheduleStatus":{"Runs":[{{runs}}]},"Spec":{"Name":"report","Mode":{"ReplicatedJob":{} },
        "TaskTemplate":{"ContainerSpec":{"Image":"job:1"} },"Orch":{"Schedule":{"Cron":"@daily","Zone":"Asia/Tokyo"} } } }
        """;
}
