using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>Gives the senders of several volumes one instant. If one of them fails in the freeze, all can try again.</summary>
/// <param name="freeze">Freezes the writers of all the volumes.</param>
/// <param name="taken">Gets the instant after the thaw, and before any sender goes on.</param>
internal sealed class GroupFreeze(
    int count, Func<CancellationToken, Task<IAsyncDisposable>> freeze, Func<DateTimeOffset, Task> taken, TimeProvider time)
{
    private readonly GroupBarrier barrier = new(count);
    private IAsyncDisposable? frozen;
    private long began;
    private DateTimeOffset instant;
    private string? firstFailure;
    private FreezeOutcome? outcome;

    internal SharedFreeze For(string volume) => async cancel =>
    {
        // The other senders have gone on, and would never arrive.
        if (count > 1 && outcome is { Failure: null })
            throw new ReplicationException("the volume could not be read at the instant of the task's other volumes; copy again");
        await barrier.ArriveAsync(() => FreezeAsync(cancel), cancel);
        return new(instant, async failure =>
        {
            if (failure is not null)
                Interlocked.CompareExchange(ref firstFailure, $"volume {volume}, which shares the freeze, has failed: {failure}", null);
            await barrier.ArriveAsync(ThawAsync, CancellationToken.None);
            return outcome!;
        });
    };

    private async Task FreezeAsync(CancellationToken cancel)
    {
        began = time.GetTimestamp();
        frozen = await freeze(cancel);
        (instant, firstFailure) = (time.GetUtcNow(), null);
    }

    private async Task ThawAsync()
    {
        await frozen!.DisposeAsync();
        outcome = new(time.GetElapsedTime(began), firstFailure);
        if (firstFailure is null)
            await taken(instant);
    }
}
