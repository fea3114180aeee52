using Orchestrator.Runtime.Wire;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>Freezes all containers that have mounted a volume, for one instant. No other one starts in that time.</summary>
internal sealed class VolumeFreezer(VolumeContext volume)
{
    private const int MaxAttempts = 200;
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(50);

    private readonly VolumeServices services = volume.Services;
    private readonly string name = volume.Name;
    private volatile Tally tally = new(TimeSpan.Zero, Since: null);

    /// <summary>The sum of all freezes so far.</summary>
    internal TimeSpan FrozenTime => tally.At(services.BootTime());

    /// <summary>The result's disposal thaws the containers, and throws if they have run in between.</summary>
    /// <exception cref="IOException">They cannot be frozen.</exception>
    internal Task<IAsyncDisposable> FreezeAsync(CancellationToken stop) => FreezeAllAsync([this], stop);

    /// <inheritdoc cref="FreezeAsync"/>
    internal static async Task<IAsyncDisposable> FreezeAllAsync(IEnumerable<VolumeFreezer> volumes, CancellationToken stop)
    {
        // Every freeze locks its volumes in the same order.
        var all = volumes.OrderBy(freezer => freezer.name, StringComparer.Ordinal).ToList();
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            if (await TryFreezeAsync(all, all[0].services, stop) is { } freeze)
                return freeze;
            await Task.Delay(RetryInterval, all[0].services.Time, stop);
        }

        throw new IOException("its containers cannot be frozen, because one is being started or stopped all the time");
    }

    private static async Task<Freeze?> TryFreezeAsync(List<VolumeFreezer> all, VolumeServices services, CancellationToken stop)
    {
        var released = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Freeze? freeze = null;
        try
        {
            List<string> mounted = [];
            foreach (var freezer in all)
                mounted = [.. mounted.Union(await services.Store.LockAsync(freezer.name, released.Task, stop), StringComparer.Ordinal)];
            var began = services.BootTime();
            var frozen = mounted.Count == 0 ? null : await services.Freezer.TryFreezeAsync(mounted, stop);
            if (frozen is null && mounted.Count > 0)
                return null;
            all.ForEach(freezer => freezer.tally = freezer.tally with { Since = began });
            return freeze = new(all, frozen, released);
        }
        catch (ShimException e)
        {
            throw new IOException($"its containers cannot be frozen: {e.Message}", e);
        }
        finally
        {
            if (freeze is null)
                released.SetResult();
        }
    }

    private sealed record Tally(TimeSpan Ended, TimeSpan? Since)
    {
        internal TimeSpan At(TimeSpan now) => Ended + (now - Since ?? TimeSpan.Zero);
    }

    private sealed class Freeze(List<VolumeFreezer> owners, IAsyncDisposable? frozen, TaskCompletionSource released) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            if (released.Task.IsCompleted)
                return;
            try
            {
                if (frozen is not null)
                    await frozen.DisposeAsync();
            }
            catch (ShimException e)
            {
                throw new IOException($"the instant is not valid: {e.Message}", e);
            }
            finally
            {
                owners.ForEach(owner => owner.tally = new(owner.FrozenTime, Since: null));
                released.SetResult();
            }
        }
    }
}
