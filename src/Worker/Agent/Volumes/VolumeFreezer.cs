using Orchestrator.Runtime.Wire;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>The containers of a volume could not be frozen, or have run during the freeze.</summary>
internal sealed class FreezeException(string volume, string message, Exception? inner = null) : IOException(message, inner)
{
    internal string Volume => volume;
}

/// <summary>Freezes all containers that have mounted a volume, for one instant. No other one starts in that time.</summary>
internal sealed class VolumeFreezer(VolumeContext volume)
{
    private const int MaxAttempts = 200;
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>No container of the other groups starts during the wait for a volume's lock. Another freeze holds it for less.</summary>
    private static readonly TimeSpan LockTimeout = TimeSpan.FromSeconds(15);

    private readonly VolumeServices services = volume.Services;
    private readonly string name = volume.Name;
    private volatile Tally tally = new(TimeSpan.Zero, Since: null);

    /// <summary>The sum of all freezes so far.</summary>
    internal TimeSpan FrozenTime => tally.At(services.BootTime());

    /// <summary>The result's disposal thaws the containers, and throws if they have run in between.</summary>
    /// <exception cref="FreezeException">They cannot be frozen.</exception>
    internal async Task<IAsyncDisposable> FreezeAsync(CancellationToken stop) => (await FreezeAllAsync([[this]], stop))[0];

    /// <summary>As <see cref="FreezeAsync"/>, with a result for each group of volumes. It returns while all are frozen.</summary>
    internal static async Task<IReadOnlyList<IAsyncDisposable>> FreezeAllAsync(
        IReadOnlyList<List<VolumeFreezer>> groups, CancellationToken stop)
    {
        for (var attempt = 1; ; attempt++)
        {
            var freezes = groups.Select(group => new Freeze(group)).ToList();
            if (await TryFreezeAsync(freezes, stop) is not { } busy)
                return freezes;
            await Task.Delay(RetryInterval, busy.services.Time, stop);
            if (attempt == MaxAttempts)
            {
                throw new FreezeException(
                    busy.name, "its containers cannot be frozen, because one is being started or stopped all the time");
            }
        }
    }

    /// <summary>Null: all are frozen. Otherwise none is, and the returned volume's group has a container that starts or ends.</summary>
    private static async Task<VolumeFreezer?> TryFreezeAsync(List<Freeze> freezes, CancellationToken stop)
    {
        var areFrozen = false;
        try
        {
            // Every freeze locks its volumes in the same order.
            var all = freezes.SelectMany(freeze => freeze.Owners, (freeze, owner) => (freeze, owner));
            foreach (var (freeze, owner) in all.OrderBy(one => one.owner.name, StringComparer.Ordinal))
                await freeze.LockAsync(owner, freezes.Count > 1 ? LockTimeout : Timeout.InfiniteTimeSpan, stop);
            var busy = Array.IndexOf(await Task.WhenAll(freezes.Select(freeze => freeze.TryBeginAsync(stop))), false);
            areFrozen = busy < 0;
            return areFrozen ? null : freezes[busy].Owners[0];
        }
        finally
        {
            if (!areFrozen)
                await Task.WhenAll(freezes.Select(freeze => freeze.DisposeAsync().AsTask()));
        }
    }

    /// <summary>A container that writes through the mount of a shared folder stops with its server, and cannot be frozen then.</summary>
    private bool WaitsForServer(string user) => volume.Newest is { Record.Share: not null }
        && services.Containers.TryFind(user) is { IsRunning: true } found && services.Shares?.UsesMount(found, name) == true;

    private sealed record Tally(TimeSpan Ended, TimeSpan? Since)
    {
        internal TimeSpan At(TimeSpan now) => Ended + (now - Since ?? TimeSpan.Zero);
    }

    /// <summary>The locks and the frozen containers of one group.</summary>
    private sealed class Freeze(List<VolumeFreezer> owners) : IAsyncDisposable
    {
        private readonly TaskCompletionSource released = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly VolumeServices services = owners[0].services;
        private List<string> mounted = [];
        private IAsyncDisposable? frozen;

        internal List<VolumeFreezer> Owners => owners;

        internal async Task LockAsync(VolumeFreezer owner, TimeSpan timeout, CancellationToken stop)
        {
            using var deadline = new Deadline(timeout, services.Time, stop);
            try
            {
                var users = await services.Store.LockAsync(owner.name, released.Task, deadline.Token);
                mounted = [.. mounted.Union(users.Where(user => !owner.WaitsForServer(user)), StringComparer.Ordinal)];
            }
            catch (OperationCanceledException e) when (deadline.HasPassed)
            {
                throw new FreezeException(owner.name, "its containers cannot be frozen, because another operation holds the volume", e);
            }
        }

        internal async Task<bool> TryBeginAsync(CancellationToken stop)
        {
            if (mounted.Count == 0)
                return true;
            var began = services.BootTime();
            try
            {
                frozen = await services.Freezer.TryFreezeAsync(mounted, stop);
            }
            catch (ShimException e)
            {
                throw new FreezeException(owners[0].name, $"its containers cannot be frozen: {e.Message}", e);
            }

            if (frozen is not null)
                owners.ForEach(owner => owner.tally = owner.tally with { Since = began });
            return frozen is not null;
        }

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
                throw new FreezeException(owners[0].name, $"the instant is not valid: {e.Message}", e);
            }
            finally
            {
                if (frozen is not null)
                    owners.ForEach(owner => owner.tally = new(owner.FrozenTime, Since: null));
                released.SetResult();
            }
        }
    }
}
