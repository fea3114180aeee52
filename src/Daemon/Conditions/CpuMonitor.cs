using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Daemon.Conditions;

/// <summary>Raises <see cref="ConditionTypes.CpuPressure"/>. It wakes once in an interval unless CPU is short.</summary>
internal sealed class CpuMonitor(Func<CpuWaits> read, NodeConditions conditions, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(250);

    internal async Task RunAsync(CancellationToken stop)
    {
        var (before, shortage, history) = (read(), CpuShortage.None, CpuHistory.Empty);
        while (true)
        {
            var began = time.GetTimestamp();
            var delay = await MeasureDelayAsync(shortage == CpuShortage.None ? Interval : ProbeInterval, stop);
            var after = read();
            (before, shortage) = (after, CpuPressurePlan.FindShortage(before, after, time.GetElapsedTime(began)));
            history = CpuPressurePlan.Next(history, shortage, delay);
            conditions.Set(ConditionTypes.CpuPressure, "", history.Message);
        }
    }

    /// <summary>Sleeps for one interval in such steps, and returns the longest time by which a step has ended late.</summary>
    private async Task<TimeSpan> MeasureDelayAsync(TimeSpan step, CancellationToken stop)
    {
        var (began, max) = (time.GetTimestamp(), TimeSpan.Zero);
        while (time.GetElapsedTime(began) + (step / 2) < Interval)
        {
            var asleep = time.GetTimestamp();
            await Task.Delay(step, time, stop);
            var delay = time.GetElapsedTime(asleep) - step;
            max = delay > max ? delay : max;
        }

        return max;
    }
}
