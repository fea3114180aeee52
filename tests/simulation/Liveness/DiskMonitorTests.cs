using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Daemon.Disks;
using Orchestrator.Shared.Hosting;
using Orchestrator.Tests.Simulation.Control;

namespace Orchestrator.Tests.Simulation.Liveness;

public sealed class DiskMonitorTests
{
    private readonly World world = new();
    private readonly NodeConditions conditions;
    private Func<bool, Task<string?>> check = _ => Task.FromResult<string?>(null);
    private bool isAwaited;
    private Task<bool> read = Task.FromResult(true);
    private int writes, frozenJobs;

    public DiskMonitorTests()
    {
        conditions = new(world.Time);
        var monitor = new DiskMonitor(new("/data", "data-root"), conditions, new(world.Time, NullLogger.Instance))
        {
            IsAwaited = () => isAwaited, OnStall = () => null,
            CanRead = () => read, WhileFrozen = CountAsync,
            Check = isWrite =>
            {
                writes += isWrite ? 1 : 0;
                return check(isWrite);
            },
        };
        world.Post(_ => _ = monitor.RunAsync(CancellationToken.None), null);
        RunFor(1);
    }

    [Fact]
    public void An_idle_disk_gets_a_write_every_five_minutes()
    {
        RunFor(3600);
        Assert.Equal(13, writes);
    }

    [Fact]
    public void A_device_that_holds_only_real_writes_is_found_while_processes_wait_for_it()
    {
        var (began, never) = (world.Time.GetUtcNow(), new TaskCompletionSource<string?>());
        (isAwaited, check) = (true, isWrite => isWrite ? never.Task : Task.FromResult<string?>(null));
        RunFor(45);
        Assert.Equal(("the disk of /data hangs: a write has waited for more than 30 s", began.AddSeconds(14)),
            (conditions.Current.Single().Message, conditions.Current.Single().Since));
    }

    [Theory]
    [InlineData(5, 0)]
    [InlineData(10, 1)]
    public void An_error_counts_when_the_next_check_has_one_too(int seconds, int raised)
    {
        check = _ => Task.FromResult<string?>("the disk has I/O errors");
        RunFor(seconds);
        Assert.Equal(raised, conditions.Current.Length);
    }

    [Fact]
    public void A_disk_that_ends_each_write_late_stays_failed()
    {
        check = async _ =>
        {
            await Task.Delay(TimeSpan.FromSeconds(40), world.Time);
            return null;
        };
        RunFor(40);
        Assert.False(world.RunUntil(() => conditions.Current.IsEmpty, TimeSpan.FromMinutes(5)));
        check = _ => Task.FromResult<string?>(null);
        RunFor(50);
        Assert.Empty(conditions.Current);
    }

    [Theory]
    [InlineData(true, true, 1)]
    [InlineData(true, false, 0)]
    [InlineData(false, true, 0)]
    public void Only_a_disk_that_hangs_and_can_be_read_counts_as_frozen(bool hangs, bool canRead, int jobs)
    {
        var write = new TaskCompletionSource<string?>();
        check = _ => hangs ? write.Task : Task.FromResult<string?>("the disk is read-only");
        read = canRead ? read : new TaskCompletionSource<bool>().Task;
        RunFor(45);
        Assert.Equal((1, jobs), (conditions.Current.Length, frozenJobs));
        check = _ => Task.FromResult<string?>(null);
        world.Post(_ => write.SetResult(null), null);
        RunFor(6);
        Assert.Equal((0, 0), (conditions.Current.Length, frozenJobs));
    }

    private async Task CountAsync(CancellationToken stop)
    {
        frozenJobs++;
        await Task.Delay(Timeout.InfiniteTimeSpan, world.Time, stop)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        frozenJobs--;
    }

    private void RunFor(int seconds) => world.RunUntil(() => false, TimeSpan.FromSeconds(seconds));
}
