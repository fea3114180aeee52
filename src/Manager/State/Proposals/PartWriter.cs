using Orchestrator.Manager.State.Commands;

namespace Orchestrator.Manager.State.Proposals;

/// <summary>
/// Writes large commands in parts, one command at a time. Each part waits until the one before it is applied, so other entries get between
/// them.
/// </summary>
/// <param name="propose">Writes one entry as the leader.</param>
internal sealed class PartWriter(Func<ClusterState> current, Func<Command, CancellationToken, Task<Outcome>> propose)
{
    private readonly Lock guard = new();

    /// <summary>Completes when the last caller so far has ended.</summary>
    private Task last = Task.CompletedTask;

    /// <summary>Returns the outcome of the command, or the refusal of a part.</summary>
    /// <param name="id">Differs from that of every other proposal.</param>
    internal Task<Outcome> WriteAsync(string id, ReadOnlyMemory<byte> json, DateTimeOffset at, CancellationToken stop) =>
        InOrderAsync(async () =>
        {
            var count = 0;
            for (var rest = json; !rest.IsEmpty; count++)
            {
                stop.ThrowIfCancellationRequested();
                var data = rest[..Math.Min(rest.Length, EntryLimits.PartBytes)];
                rest = rest[data.Length..];
                if (await propose(new AddPart(new(id, count, data.ToArray())) { At = at }, stop) is { Refusal: not null } refused)
                    return refused;
            }

            return await propose(new ApplyParts(id, count) { At = at }, stop);
        });

    /// <summary>Waits for the commands that are being written. Parts that are stored after that were abandoned, and are removed.</summary>
    internal Task<Outcome> DiscardAbandonedAsync(DateTimeOffset at, CancellationToken stop) => InOrderAsync(() =>
        current() is { CommandParts.Count: 0 } state
            ? Task.FromResult(new Outcome(state.Index))
            : propose(new DiscardParts { At = at }, stop));

    private async Task<Outcome> InOrderAsync(Func<Task<Outcome>> write)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Task before;
        lock (guard)
            (before, last) = (last, done.Task);
        try
        {
            await before;
            return await write();
        }
        finally
        {
            done.SetResult();
        }
    }
}
