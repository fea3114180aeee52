using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Supervision;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers.Supervision;

public sealed class ExitWaitersTests
{
    [Fact]
    public async Task An_exit_completes_the_waiters_for_the_exit_and_not_those_for_the_removal()
    {
        var waiters = new ExitWaiters();
        var (stopped, exited, removed) = (waiters.Until(WaitCondition.NotRunning), waiters.Until(WaitCondition.NextExit),
            waiters.Until(WaitCondition.Removed));
        waiters.Release(new ContainerWaitReply { StatusCode = 3 }, WaitCondition.NotRunning, WaitCondition.NextExit);
        Assert.Equal((3, 3), ((await stopped).StatusCode, (await exited).StatusCode));
        Assert.False(removed.IsCompleted);

        waiters.Release(new ContainerWaitReply { StatusCode = 4 }, WaitCondition.Removed);
        Assert.Equal(4, (await removed).StatusCode);
    }
}
