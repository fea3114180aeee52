namespace Orchestrator.Tests.Acceptance.Schedules;

/// <summary>The example of schedules on three hosts, in real time.</summary>
public sealed class ScheduleTests
{
    private const string Example = "examples/stacks/schedules.yml";

    [Fact]
    public async Task A_run_by_hand_prints_its_output_and_exits_with_its_code()
    {
        await using var lab = await LabCluster.UpAsync(3);
        var orch = lab.Orch();
        await orch.DeployFileAsync(Example, "cron");
        Assert.Empty(await orch.RunAsync("service ps -q cron_report"));
        await orch.ShowsAsync("service run cron_report", "(?m)^report of 20");
        await orch.ShowsAsync("service ps cron_report", "next run at");

        await orch.RunAsync("service create --name bad --mode replicated-job --schedule @yearly busybox sh -c 'echo no data >&2; exit 3'");
        await orch.ExitsAsync("service run bad", 3);
        await orch.RunAsync("service update -q --args 'sleep 600' --stop-grace-period 1s --schedule-timeout 5s bad");
        await orch.ExitsAsync("service run bad", 124);
        await orch.ShowsAsync("service logs --run 1 bad", "no data");
        await orch.RefusedAsync("service update --schedule '* * * * * *' bad", "at most once a minute");
    }

    /// <summary>The run that begins before the node counts as down may fail, because that node has a task of it.</summary>
    [Fact]
    public async Task Each_minute_has_one_run_although_the_leader_loses_its_power_just_before_one()
    {
        await using var lab = await LabCluster.UpAsync(3);
        await lab.Orch().DeployFileAsync(Example, "cron");
        await lab.Orch().EventuallyAsync("service runs cron_disks", "succeeded");
        Assert.Equal(3, (await lab.Orch().LinesAsync("service logs --run 1 cron_disks")).Count(line => line.Contains("Filesystem")));

        await Wait.SecondsAsync((116 - TimeProvider.System.GetUtcNow().Second) % 60);
        var (leader, follower) = await lab.RolesAsync();
        var runs = lab.Orch(follower).With("service runs cron_disks --format");
        var before = (await runs.LinesAsync("{{.State}}")).Count(state => state.Contains("succeeded"));
        await lab.PowerOffAsync(leader);
        await runs.EventuallyAsync("{{.State}}", $"(succeeded.*){{{before + 1}}}");
        await lab.PowerOnAsync(leader);
        Assert.DoesNotContain("missed", await runs.EventuallyAsync("{{.State}}", $"(succeeded.*){{{before + 2}}}"));

        var times = (await runs.LinesAsync("{{.Scheduled}}")).Select(time => DateTimeOffset.Parse(time.Replace("UTC", "Z"))).ToList();
        Assert.Equal(times.Select((_, age) => times[0].AddMinutes(-age)), times);
    }
}
