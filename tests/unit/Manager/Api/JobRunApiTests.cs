using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Tests.Unit.Manager.Orchestration;

namespace Orchestrator.Tests.Unit.Manager.Api;

public sealed class JobRunApiTests : AppliedApiScene
{
    private static readonly ServiceSpec Report = JobScene.Spec(new() { Cron = "@daily" });

    [Fact]
    public async Task A_request_returns_its_run_and_a_second_one_is_a_conflict()
    {
        await CreateAsync(Report);
        var run = ModelJson.Read<JobRun>((await SucceedAsync("POST", "/orch/services/report/run")).Bytes);
        Assert.Equal((1, RunState.Queued), (run.Number, run.State));
        Converge();
        Assert.Equal(run.JobIteration, Assert.Single(Scene.Tasks).JobIteration);
        Assert.Equal(409, (await SendAsync("POST", "/orch/services/report/run")).Status);
        Assert.Equal("service report has no run 2 in its history", await RefusalAsync("GET", "/services/report/logs?stdout=1&run=2"));
    }

    [Fact]
    public async Task Only_a_job_can_be_run()
    {
        await CreateAsync(Scene.Spec("web"));
        Assert.Contains("service web is not a job", await RefusalAsync("POST", "/orch/services/web/run"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_that_drops_the_schedule_keeps_it_and_starts_no_run()
    {
        await CreateAsync(Report);
        await UpdateAsync("report", spec => Scene.WithImage(spec, "web:2") with { Orch = null });
        Converge();
        Assert.NotNull(Stored("report").ScheduleStatus!.Next);
        Assert.Empty(Scene.Tasks);
    }
}
