using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Replication;

/// <summary>
/// Gives the senders of several volumes one instant. All writers are frozen at that instant, and those of each group run again as soon as
/// the group's own volumes are read. If one sender fails in the freeze, all can try again.
/// </summary>
/// <param name="senders">The number of senders in each group.</param>
/// <param name="freeze">Freezes the writers of all the volumes, and returns the thaw of each group.</param>
/// <param name="taken">Gets the instant after the last thaw, and before any sender goes on.</param>
internal sealed class GroupFreeze(
    IReadOnlyList<int> senders, Func<CancellationToken, Task<IReadOnlyList<IAsyncDisposable>>> freeze, Func<DateTimeOffset, Task> taken,
    TimeProvider time)
{
    private readonly GroupBarrier all = new(senders.Sum());
    private readonly GroupBarrier[] groups = [.. senders.Select(count => new GroupBarrier(count))];
    private readonly Task[] thaws = new Task[senders.Count];
    private readonly TimeSpan[] durations = new TimeSpan[senders.Count];
    private IReadOnlyList<IAsyncDisposable> frozen = [];
    private long began;
    private DateTimeOffset instant;
    private Failure? firstFailure;
    private volatile bool isTaken;

    /// <summary>All senders have read their volumes at one instant.</summary>
    internal bool IsTaken => isTaken;

    /// <summary>The volume for which the last freeze has failed.</summary>
    internal string? FailedVolume => Volatile.Read(ref firstFailure)?.Volume;

    /// <summary>Of the last freeze, for the group that was thawed last.</summary>
    internal TimeSpan MaxDuration => durations.Max();

    /// <param name="volumes">The volume of each sender, by group.</param>
    internal static GroupFreeze Create(IReadOnlyList<List<ActiveVolume>> volumes, Func<DateTimeOffset, Task> taken, TimeProvider time) =>
        new([.. volumes.Select(group => group.Count)],
            stop => VolumeFreezer.FreezeAllAsync([.. volumes.Select(group => group.Select(one => one.Freezer).Distinct().ToList())], stop),
            taken, time);

    internal SharedFreeze For(string volume, int group) => async cancel =>
    {
        // The other senders have gone on, and would never arrive.
        if (isTaken && senders.Sum() > 1)
            throw new ReplicationException("the volume could not be read at the instant of the other volumes; copy again");
        await all.ArriveAsync(() => FreezeAsync(cancel), cancel);
        return new(instant, async failure =>
        {
            if (failure is not null)
                Fail(volume, failure);
            await groups[group].ArriveAsync(() => Task.WhenAny(thaws[group] = ThawAsync(group)), CancellationToken.None);
            await all.ArriveAsync(EndAsync, CancellationToken.None);
            return new(durations[group], firstFailure?.Message);
        });
    };

    private void Fail(string volume, string reason) =>
        Interlocked.CompareExchange(ref firstFailure, new(volume, $"volume {volume}, which shares the freeze, has failed: {reason}"), null);

    private async Task FreezeAsync(CancellationToken cancel)
    {
        (began, firstFailure) = (time.GetTimestamp(), null);
        try
        {
            frozen = await freeze(cancel);
        }
        catch (FreezeException e)
        {
            Fail(e.Volume, e.Message);
            throw;
        }

        instant = time.GetUtcNow();
    }

    private async Task ThawAsync(int group)
    {
        try
        {
            await frozen[group].DisposeAsync();
        }
        catch (FreezeException e)
        {
            Fail(e.Volume, e.Message);
            throw;
        }

        durations[group] = time.GetElapsedTime(began);
    }

    /// <summary>A thaw that has failed throws only here, because the other groups wait for its senders.</summary>
    private async Task EndAsync()
    {
        await Task.WhenAll(thaws);
        if (firstFailure is not null)
            return;
        isTaken = true;
        await taken(instant);
    }

    private sealed record Failure(string Volume, string Message);
}
