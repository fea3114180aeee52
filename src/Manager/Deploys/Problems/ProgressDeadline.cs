using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Manager.Deploys.Problems;

/// <summary>The last progress of an operation that a manager has seen. A new leader begins again.</summary>
/// <param name="Stage">Another value is progress.</param>
/// <param name="Count">A higher value is progress.</param>
internal sealed record ProgressMark(string Stage, long Count, DateTimeOffset At)
{
    internal static ProgressMark Next(ProgressMark? last, string stage, long count, DateTimeOffset now) =>
        new(stage, count, last is not null && last.Stage == stage && count <= last.Count ? last.At : now);
}

/// <summary>The time for which an operation may make no progress. It ends the waits that no other rule ends.</summary>
internal static class ProgressDeadline
{
    internal static readonly TimeSpan Default = LongWaits.FromSeconds(600);

    /// <summary>Nodes report no progress of a pull or of a hook.</summary>
    internal static readonly TimeSpan ForPreparation = TimeSpan.FromHours(1);

    private static readonly TimeSpan MaxTime = TimeSpan.FromDays(365);
    private static readonly TimeSpan DefaultCheckInterval = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Nodes report no progress of the check of a copy, which is faster than this many bytes a second.
    /// </summary>
    private const long MinRate = 1 << 20;

    /// <summary>The size that is assumed for a volume without a report.</summary>
    private const long DefaultSize = 20L << 30;

    /// <summary>The waits that the spec asks for are added.</summary>
    internal static TimeSpan For(ServiceSpec spec)
    {
        var container = spec.TaskTemplate.ContainerSpec;
        TimeSpan?[] waits =
        [
            Default, spec.TaskTemplate.RestartPolicy?.Delay, container?.StopGracePeriod, CanaryOptions.Effective(spec)?.For,
            spec.UpdateConfig?.Delay, spec.UpdateConfig?.Monitor, spec.RollbackConfig?.Delay, spec.RollbackConfig?.Monitor,
            DeregistrationDelay.Read(spec),
        ];
        return Clamp(waits.Sum(wait => wait?.TotalSeconds ?? 0) + Seconds(container?.Healthcheck) + Seconds(container?.Orch?.Readiness));
    }

    internal static TimeSpan For(OwnedVolume volume) => volume.Move is { IsFinal: false }
        ? Default
        : Clamp(Default.TotalSeconds + ((volume.Status.SizeBytes ?? DefaultSize) / (double)MinRate));

    private static double Seconds(HealthConfig? check) => check is null
        ? 0
        : check.StartPeriod.TotalSeconds
            + (Math.Max(check.Retries, 1) * Math.Max(check.Interval.TotalSeconds, DefaultCheckInterval.TotalSeconds));

    private static TimeSpan Clamp(double seconds) => TimeSpan.FromSeconds(Math.Ceiling(Math.Min(seconds, MaxTime.TotalSeconds)));
}
