using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.Volumes;

namespace Orchestrator.Worker.Agent.Standbys;

/// <summary>
/// Reads a standby's received copy in full, between its copies: slowly once a day, and at full speed when the primary is lost, because the
/// failover has to wait for the lease anyway. The next copy repairs and reports the damage.
/// </summary>
internal sealed class CopyScrubber(VolumeContext volume, CopyReceiver receiver)
{
    private const long BytesPerSecond = 32 << 20;

    private static readonly TimeSpan Interval = TimeSpan.FromDays(1);

    private readonly VolumeServices services = volume.Services;

    /// <summary>A move reads its target's received copy itself.</summary>
    private bool IsWanted => volume.Newest is { IsStandby: true, IsTarget: false } && volume.Stored is { IsStandby: true };

    private bool IsPrimaryLost => volume.Newest?.Record.Loss is not null;

    /// <summary>Runs until cancelled.</summary>
    internal async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            await volume.Changed.UntilAsync(() => IsWanted, stop);
            var isLost = IsPrimaryLost;
            bool IsSame() => IsWanted && IsPrimaryLost == isLost;
            await volume.Changed.RunWhileAsync(IsSame, ends => services.Work.UntilDoneAsync(
                $"reading the standby copy of volume {volume.Name}", () => isLost ? ScrubAsync(0, ends) : RepeatAsync(ends), ends), stop);
            await volume.Changed.UntilAsync(() => !isLost || !IsSame(), stop);
        }
    }

    private async Task RepeatAsync(CancellationToken stop)
    {
        while (true)
        {
            // A new received copy has just been written. A time in the future is of a clock that was set back.
            var now = services.Time.GetUtcNow();
            var last = volume.State.Current.ScrubbedAt is { } stored && stored <= now ? stored : now;
            volume.State.Update(state => state with { ScrubbedAt = last });
            if (last + Interval > now)
                await Task.Delay(last + Interval - now, services.Time, stop);
            await ScrubAsync(BytesPerSecond, stop);
        }
    }

    private async Task ScrubAsync(long bytesPerSecond, CancellationToken stop)
    {
        for (var isDone = false; !isDone;)
        {
            var heldLock = await receiver.Lock.AcquireAsync(stop);
            try
            {
                isDone = !volume.Folder.HasCopy
                    || await services.Engine.ScrubAsync(volume.Folder.ReceivedCopy, bytesPerSecond, () => receiver.IsCallWaiting, stop);
            }
            finally
            {
                heldLock.Dispose();
                volume.Wake();
            }
        }

        volume.State.Update(state => state with { ScrubbedAt = services.Time.GetUtcNow() });
    }
}
