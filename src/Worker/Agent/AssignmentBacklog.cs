using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Agent;

/// <summary>
/// Lets a busy node catch up in one step. The connection buffers thousands of messages before the leader notices, and each table costs as
/// much to apply as the newest. So the agent reads ahead, and merges the messages that have arrived while it applied the last one.
/// </summary>
internal static class AssignmentBacklog
{
    /// <summary>Each waiting message holds a version of the node's tables.</summary>
    internal const int MaxMessages = 64;

    /// <summary>Yields the messages that have arrived since the last batch. A failure of the stream comes after its messages.</summary>
    internal static async IAsyncEnumerable<IReadOnlyList<Assignments>> ReadBatchesAsync(
        Func<CancellationToken, IAsyncEnumerable<Assignments>> open, [EnumeratorCancellation] CancellationToken stop)
    {
        var waiting = Channel.CreateBounded<Assignments>(MaxMessages);
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var reading = ReadAheadAsync(open(ends.Token), waiting.Writer, ends.Token);
        try
        {
            while (await waiting.Reader.WaitToReadAsync(stop))
            {
                var batch = new List<Assignments>();
                while (batch.Count < MaxMessages && waiting.Reader.TryRead(out var message))
                    batch.Add(message);
                yield return batch;
            }

            await reading;
        }
        finally
        {
            ends.Cancel();
            await reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    /// <summary>Merges the tasks, networks and tables of two messages that are not partial. A task may then be listed twice.</summary>
    internal static Assignments Merge(Assignments earlier, Assignments later) =>
        TableCodec.All.Aggregate(later, (merged, table) => table.Merge(earlier, merged)) with
        {
            Complete = earlier.Complete || later.Complete,
            Tasks = later.Complete ? later.Tasks : [.. earlier.Tasks, .. later.Tasks],
            RemovedTasks = [.. earlier.RemovedTasks, .. later.RemovedTasks],
            NeedsConfirmation = earlier is { Endpoints: null, Proxy: null } ? later.NeedsConfirmation
                : later is { Endpoints: null, Proxy: null } ? earlier.NeedsConfirmation
                : earlier.NeedsConfirmation | later.NeedsConfirmation,
        };

    private static async Task ReadAheadAsync(IAsyncEnumerable<Assignments> messages, ChannelWriter<Assignments> to, CancellationToken stop)
    {
        try
        {
            await foreach (var message in messages.WithCancellation(stop))
                await to.WriteAsync(message, stop);
        }
        finally
        {
            to.Complete();
        }
    }
}
