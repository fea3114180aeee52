using Orchestrator.Manager.Leadership;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Manager.Leadership;

public sealed class LeaderLoopsTests
{
    /// <summary>Each of the leader's loops in turn is the one that fails.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_loop_that_fails_is_begun_again_and_the_others_go_on(int failing)
    {
        var raft = new StubRaft(TimeProvider.System);
        var log = new RecordingLogger<LeaderLoops>();
        var begun = new int[3];
        var again = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var stop = new CancellationTokenSource();
        var loops = new LeaderLoops(raft,
            [.. Enumerable.Range(0, 3).Select(i => ($"loop {i}", (Func<CancellationToken, Task>)(token => RunAsync(i, token))))],
            TimeProvider.System, log);
        var running = loops.RunAsync(stop.Token);
        raft.SetLeadership(new(1, new(1), IsLeader: true));
        await again.Task.WaitAsync(TestTimeout.Default);
        Assert.False(running.IsCompleted);
        Assert.Equal([.. Enumerable.Range(0, 3).Select(i => i == failing ? 4 : 1)], begun);
        Assert.Contains(log.Lines, l => l.Contains($"loop {failing} failed", StringComparison.Ordinal));
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);

        async Task RunAsync(int loop, CancellationToken token)
        {
            if (++begun[loop] <= 3 && loop == failing)
                throw new InvalidOperationException("broken");
            if (loop == failing)
                again.SetResult();
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, token);
        }
    }
}
