using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.Volumes;

namespace Orchestrator.Worker.Agent.Standbys;

/// <summary>
/// Lets a group's copy stand for a later instant if no volume has changed since. That needs no freeze, and no write to a disk of either
/// node. The job of each volume calls it, and one check serves all. Thread-safe.
/// </summary>
internal sealed class IdleCheck(Func<List<VolumeCopy>> listParts, VolumeServices services)
{
    /// <summary>Only a copy reads the blocks that a write log has vouched for.</summary>
    private static readonly TimeSpan MaxIdleTime = TimeSpan.FromDays(1);

    /// <summary>The jobs of a group wake within this time of each other.</summary>
    private static readonly TimeSpan SharedTime = TimeSpan.FromMilliseconds(500);

    private readonly AsyncLock turn = new();
    private readonly long copiedAt = services.Time.GetTimestamp();
    private DateTimeOffset confirmedUntil;
    private long? checkedAt;
    private bool wasConfirmed;
    private volatile bool isOutdated;
    private object? lastOccasion;

    /// <summary>The time that the last look at the volumes' files took.</summary>
    internal TimeSpan CheckTime { get; private set; }

    internal bool IsOutdated => isOutdated;

    /// <summary>Looks at the volumes again, once for each occasion. The standby hears nothing of it.</summary>
    internal async Task<bool> IsUnchangedAsync(object occasion, CancellationToken stop)
    {
        using var held = await turn.AcquireAsync(stop);
        if (lastOccasion != occasion)
            isOutdated = isOutdated || !await AreUnchangedAsync(listParts(), stop);
        lastOccasion = occasion;
        return !isOutdated;
    }

    /// <summary>False, from then on: the standby needs another copy.</summary>
    /// <param name="period">The standby and the leader hear of it once in each such period of the clock; null: now.</param>
    /// <exception cref="IOException">The standby cannot be reached.</exception>
    internal async Task<bool> TryConfirmAsync(TimeSpan? period, CancellationToken stop)
    {
        using var held = await turn.AcquireAsync(stop);
        if (checkedAt is { } last && services.Time.GetElapsedTime(last) < SharedTime && (period is not null || wasConfirmed))
            return !isOutdated;
        var (parts, instant) = (listParts(), services.Time.GetUtcNow());
        isOutdated = isOutdated || services.Time.GetElapsedTime(copiedAt) > MaxIdleTime || !await AreUnchangedAsync(parts, stop);
        var isDue = period is not { Ticks: var ticks } || instant.UtcTicks / ticks != confirmedUntil.UtcTicks / ticks;
        isOutdated = isOutdated || (isDue && !await TryReportAsync(parts, instant, stop));
        checkedAt = services.Time.GetTimestamp();
        wasConfirmed = isDue;
        return !isOutdated;
    }

    private async Task<bool> TryReportAsync(List<VolumeCopy> parts, DateTimeOffset instant, CancellationToken stop)
    {
        if ((await Task.WhenAll(parts.Select(part => part.TryConfirmAsync(instant, stop)))).Contains(false))
            return false;
        confirmedUntil = instant;
        services.Reporter.ChangeAll(parts.Select(part => part.Name), name => parts.Find(part => part.Name == name)!.Report(instant));
        return true;
    }

    private async Task<bool> AreUnchangedAsync(List<VolumeCopy> parts, CancellationToken stop)
    {
        var began = services.Time.GetTimestamp();
        foreach (var part in parts)
        {
            if (!await services.Engine.IsUnchangedAsync(part.Volume, part.Result!, stop))
                return false;
        }

        CheckTime = services.Time.GetElapsedTime(began);
        return true;
    }
}
