using Orchestrator.Shared.Model;
using Orchestrator.Worker.Agent.Tasks;

namespace Orchestrator.Tests.Unit.Worker.Agent;

public sealed class TaskHookPlanTests
{
    [Theory]
    [InlineData(0, false, false, false, HookState.Done)]
    [InlineData(0, false, false, true, HookState.Done)]
    [InlineData(2, false, false, false, HookState.Due)]
    [InlineData(2, false, false, true, HookState.Failed)]
    [InlineData(2, true, true, true, HookState.Failed)]
    [InlineData(2, true, false, true, HookState.Done)]
    public void A_container_has_its_hooks_once(int hooks, bool wasReported, bool ran, bool startedEarlier, object state) =>
        Assert.Equal(
            (HookState)state,
            TaskHookPlan.AtStart(hooks, new() { ContainerStatus = wasReported ? new() : null, RunsHooks = ran }, startedEarlier));

    [Theory]
    [InlineData(10, 8)]
    [InlineData(4, 2)]
    [InlineData(1, 0.5)]
    [InlineData(0, 0)]
    public void Hooks_leave_time_for_the_signal(double grace, double max) =>
        Assert.Equal(TimeSpan.FromSeconds(max), TaskHookPlan.PreStopTimeout(TimeSpan.FromSeconds(grace)));

    [Fact]
    public void A_failure_is_a_line_with_the_end_of_what_was_printed()
    {
        var hook = new LifecycleHook { Command = ["sh", "-c", "migrate\n  --all"] };
        Assert.Equal("post_start hook 'sh -c migrate --all' exited with 3: no table users",
            TaskHookPlan.Failure("post_start", hook, new(3, "no table\n\tusers\n")));
        Assert.Equal(
            "pre_stop hook 'sh -c migrate --all' exited with 1 and printed nothing", TaskHookPlan.Failure("pre_stop", hook, new(1, "\n")));
        Assert.EndsWith(" exited with 1: …" + new string('x', 492) + " at last",
            TaskHookPlan.Failure("pre_stop", hook, new(1, new string('x', 900) + "\nat last")));
    }
}
