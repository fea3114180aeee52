using Orchestrator.Tests.Doubles;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Supervision;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers.Supervision;

public sealed class ContainerInboxTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    private readonly RecordingLogger<ContainerHost> log = new();
    private readonly ContainerInbox inbox;

    public ContainerInboxTests() => inbox = new ContainerInbox("c1", log);

    [Fact]
    public async Task An_operation_that_fails_is_logged_and_the_next_one_runs()
    {
        await inbox.PostAsync("breaking", () => throw new InvalidTimeZoneException("broken"), None);
        var response = inbox.InvokeAsync("asking", () => Task.FromResult(7), None);
        inbox.Close();
        await inbox.RunAsync();
        Assert.Equal(7, await response);
        Assert.Equal("Container c1: breaking failed: broken", Assert.Single(log.Lines));
    }

    [Fact]
    public async Task The_caller_gets_the_failure_of_what_it_asked_for_and_the_log_does_not()
    {
        var response = inbox.InvokeAsync("asking", () => throw new InvalidTimeZoneException("broken"), None);
        inbox.Close();
        await inbox.RunAsync();
        await Assert.ThrowsAsync<InvalidTimeZoneException>(() => response);
        Assert.Empty(log.Lines);
    }

    [Fact]
    public async Task After_the_removal_waiting_calls_find_no_container_and_other_work_is_dropped()
    {
        var ran = new List<string>();
        Task Ran(string name)
        {
            ran.Add(name);
            return Task.CompletedTask;
        }

        var removal = inbox.InvokeAsync("remove", () =>
        {
            inbox.Abandon();
            return Ran("remove");
        }, None);
        var waiting = inbox.InvokeAsync("start", () => Ran("start"), None);
        await inbox.PostAsync("probe", () => Ran("probe"), None);
        await inbox.RunAsync();
        await removal;
        await Assert.ThrowsAsync<ContainerNotFoundException>(() => waiting);
        await Assert.ThrowsAsync<ContainerNotFoundException>(() => inbox.InvokeAsync("stop", () => Ran("stop"), None));
        Assert.Equal(["remove"], ran);
    }

    [Fact]
    public async Task A_timer_whose_inbox_is_full_tries_again_when_there_is_space()
    {
        while (inbox.TryPost("filling", () => Task.CompletedTask))
        {
            // until it is full
        }

        var came = new TaskCompletionSource();
        var timer = new InboxTimer(inbox, TimeProvider.System);
        timer.Set(TimeSpan.FromMilliseconds(1), "late", () =>
        {
            came.SetResult();
            return Task.CompletedTask;
        });
        await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System); // the timer meets the full inbox
        var running = inbox.RunAsync();
        await came.Task.WaitAsync(TestTimeout.Default);
        await timer.DropAsync();
        inbox.Close();
        await running;
    }
}
