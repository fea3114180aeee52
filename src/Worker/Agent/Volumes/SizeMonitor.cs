namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>Measures an active volume at growing intervals, and reports a size that has changed noticeably.</summary>
internal sealed class SizeMonitor(ActiveVolume volume)
{
    private const long MinChange = 64 << 10;

    /// <summary>The pause after a measurement is at least this many times as long as the measurement.</summary>
    private const int PauseFactor = 200;

    private static readonly TimeSpan FirstInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MaxInterval = TimeSpan.FromMinutes(15);

    internal async Task RunAsync(CancellationToken stop)
    {
        var services = volume.Context.Services;
        var (interval, took) = (FirstInterval, TimeSpan.Zero);
        while (true)
        {
            await Task.Delay(interval + (took * PauseFactor), services.Time, stop);
            interval = interval * 2 < MaxInterval ? interval * 2 : MaxInterval;
            if (volume.Role is { HasStandbys: true } or { Record.Move: not null } && volume.Observed.SizeBytes is not null)
                continue; // each copy measures it
            var began = services.Time.GetTimestamp();
            var size = await services.Engine.MeasureAsync(volume.Context, stop);
            took = services.Time.GetElapsedTime(began);
            var shown = volume.Observed.SizeBytes ?? volume.Role.Record.Status.SizeBytes;
            if (shown is not { } known || (known == 0 ? size > 0 : Math.Abs(size - known) > Math.Max(known / 20, MinChange)))
                volume.Report(status => status with { SizeBytes = size });
        }
    }
}
