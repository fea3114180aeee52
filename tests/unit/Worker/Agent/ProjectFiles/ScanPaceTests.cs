using System.Threading.Channels;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Tests.Support;
using Orchestrator.Worker.Agent.ProjectFiles;
using Orchestrator.Worker.Engine;

namespace Orchestrator.Tests.Unit.Worker.Agent.ProjectFiles;

public sealed class ScanPaceTests : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    private readonly TemporaryDirectory volume = new();
    private readonly DirectoryWatch directories = new();
    private readonly RecordedTimers time = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_volume_without_a_watch_is_scanned_at_each_interval()
    {
        var pause = new ScanPace(time).PauseAsync(Interval, watch: null, Stop);
        await EndAsync(pause, Interval);
    }

    [Fact]
    public async Task A_watched_volume_that_does_not_change_is_scanned_only_after_the_longest_pause()
    {
        using var watch = directories.Subscribe(volume.Path);
        var pause = new ScanPace(time).PauseAsync(Interval, watch, Stop);
        Assert.Equal(ScanPace.MaxWatchedPause, await time.NextAsync());
        time.Advance(ScanPace.MaxWatchedPause);
        await EndAsync(pause, Interval);
    }

    [Fact]
    public async Task A_change_is_scanned_at_the_time_at_which_it_would_be_without_a_watch()
    {
        using var watch = directories.Subscribe(volume.Path);
        var pause = new ScanPace(time).PauseAsync(Interval, watch, Stop);
        await time.NextAsync();
        time.Advance((Interval * 100) + TimeSpan.FromMilliseconds(20));
        await File.WriteAllTextAsync(volume["file"], "", Stop);
        await EndAsync(pause, TimeSpan.FromMilliseconds(30));
    }

    public void Dispose()
    {
        directories.Dispose();
        volume.Dispose();
    }

    private async Task EndAsync(Task pause, TimeSpan rest)
    {
        Assert.Equal(rest, await time.NextAsync());
        Assert.False(pause.IsCompleted);
        time.Advance(rest);
        await pause.WaitAsync(TestTimeout.Default, TimeProvider.System, Stop);
    }

    private sealed class RecordedTimers : FakeTimeProvider
    {
        private readonly Channel<TimeSpan> started = Channel.CreateBounded<TimeSpan>(10);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            Assert.True(started.Writer.TryWrite(dueTime));
            return timer;
        }

        /// <summary>Returns the duration of the next timer.</summary>
        internal Task<TimeSpan> NextAsync() => started.Reader.ReadAsync(Stop).AsTask().WaitAsync(TestTimeout.Default, System, Stop);
    }
}
