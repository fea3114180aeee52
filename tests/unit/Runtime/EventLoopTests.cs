using System.Collections.Concurrent;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime.Consoles;
using Orchestrator.Tests.Unit.Worker.Engine.Containers;

namespace Orchestrator.Tests.Unit.Runtime;

public sealed class EventLoopTests : IDisposable
{
    private readonly ConcurrentQueue<string> failures = new();
    private readonly EventLoop loop;
    private Exception? death;

    public EventLoopTests() => loop = new(TimeProvider.System, failure => failures.Enqueue(failure.Message), error => death = error);

    public void Dispose() => loop.Dispose();

    [Fact]
    public async Task A_handler_that_throws_rests_and_is_called_again_while_the_others_go_on()
    {
        using var odd = EventFd.Make();
        using var good = EventFd.Make();
        var (attempts, taken) = (0, 0UL);
        loop.Post(() => loop.Watch(odd, () =>
        {
            if (++attempts <= 4)
                throw new InvalidTimeZoneException($"attempt {attempts}");
            EventFd.Take(odd);
        }));
        loop.Post(() => loop.Watch(good, () => taken += EventFd.Take(good)));
        EventFd.Raise(odd);
        for (var i = 1UL; i <= 20; i++)
        {
            EventFd.Raise(good);
            await FakeHost.UntilAsync(() => Volatile.Read(ref taken) == i, "the other descriptor is read");
        }

        await FakeHost.UntilAsync(() => Volatile.Read(ref attempts) == 5, "the fifth attempt succeeds");
        Assert.Equal(["attempt 1", "attempt 2", "attempt 3", "attempt 4"], failures);
        Assert.Null(death);
    }

    [Fact]
    public async Task A_descriptor_that_rests_can_be_forgotten_and_watched_again()
    {
        using var odd = EventFd.Make();
        EventFd.Raise(odd);
        var token = 0UL;
        loop.Post(() => token = loop.Watch(odd, () => throw new InvalidTimeZoneException("no")));
        await FakeHost.UntilAsync(() => !failures.IsEmpty, "it has failed");
        // The loop's thread must not wait for its own end.
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        loop.Post(() => loop.Unwatch(odd, token));
        loop.Post(() => loop.Watch(odd, () =>
        {
            EventFd.Take(odd);
            done.TrySetResult();
        }));
        await done.Task.WaitAsync(TestTimeout.Default);
        Assert.All(failures, failure => Assert.Equal("no", failure));
    }

    [Fact]
    public async Task An_action_that_throws_ends_nothing_and_one_that_must_be_done_is_repeated()
    {
        var (attempts, unwanted) = (0, 0);
        // The loop's thread must not wait for its own end.
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        loop.Post(() => throw new InvalidTimeZoneException("posted"));
        loop.Post(() => loop.RetryUntilDone(() => throw new InvalidTimeZoneException("unwanted"), () => ++unwanted < 3));
        loop.Post(() => loop.RetryUntilDone(() =>
        {
            if (++attempts < 4)
                throw new InvalidTimeZoneException("not yet");
            done.SetResult();
        }, () => true));
        await done.Task.WaitAsync(TestTimeout.Default);
        await FakeHost.UntilAsync(() => Volatile.Read(ref unwanted) == 3, "it is given up");
        Assert.Equal(
            (1, 2, 3), (failures.Count(f => f == "posted"), failures.Count(f => f == "unwanted"), failures.Count(f => f == "not yet")));
        Assert.Null(death);
    }

    [Fact]
    public async Task Exhausted_memory_ends_the_loop_and_is_reported()
    {
        loop.Post(() => throw new OutOfMemoryException());
        await FakeHost.UntilAsync(() => Volatile.Read(ref death) is not null, "it is told");
        Assert.IsType<OutOfMemoryException>(death);
        using SafeFileHandle late = EventFd.Make();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => loop.ReadyAsync(late, writing: false, CancellationToken.None));
    }
}
