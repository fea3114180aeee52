namespace Orchestrator.Tests.Acceptance.Alerts;

/// <summary><c>orch problems</c> as a monitoring script uses it: by its exit code.</summary>
public sealed class ProblemTests
{
    [Fact]
    public async Task A_problem_needs_a_person_until_it_is_silenced_or_acknowledged_and_a_lone_manager_still_answers()
    {
        await using var lab = await LabCluster.UpAsync(3);
        var orch = lab.Orch();
        await orch.RunAsync("service create -d --name crash busybox sh -c 'exit 3'");
        await ListsAsync(orch, "TaskExited");
        await orch.ExitsAsync("problems --format json", 1, "\"TaskExited\"");
        await orch.RunAsync("problems silence TaskExited crash --for 2h");
        await orch.ShowsAsync("problems --all", "TaskExited");
        await orch.RunAsync("service rm crash");

        await orch.RunAsync("service create --name report --mode replicated-job --schedule @yearly busybox false");
        await orch.ExitsAsync("service run report", 1);
        await ListsAsync(orch, "JobRunFailed");
        await orch.RunAsync("problems ack JobRunFailed report");
        await orch.EventuallyAsync("problems");

        await lab.PowerOffAsync("host2", "host3");
        await ListsAsync(orch, "NoLeader");
    }

    private static Task<ShellResult> ListsAsync(CommandRunner orch, string code) => Shell.EventuallyAsync(
        code, () => orch.TryAsync("problems"), result => result.ExitCode == 1 && result.Output.Contains(code), Wait.Timeout);
}
