using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Orchestrator.Manager.Raft.Core;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager.Raft.Transport;

/// <summary>The connection to one peer: a bounded queue, the stream that sends what is in it, and reconnects.</summary>
/// <param name="introduction">Sent at the start of every stream.</param>
internal sealed class PeerLink(
    PeerId peer, RpcChannelOptions options, RpcCallOptions introduction, Action<PeerEvent> report, LoopServices services) : IAsyncDisposable
{
    /// <summary>The window of a stream: with more than this waiting, a new message is delayed until the peer has read the others.</summary>
    internal const long CongestedBytes = 1 << 20;

    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(3);

    private readonly TimeProvider time = services.Time;
    private readonly ILogger log = services.Log;
    private readonly Func<double> jitter = services.Jitter;

    // Full means that the peer is slow or gone: the newest message is dropped and counted, and Raft sends it again.
    private readonly Mailbox<Message> queue = new(1024, OverflowPolicy.DropNewest);
    private readonly CancellationTokenSource stopping = new(); // never disposed: Abort may be called late
    private readonly RpcChannel channel = new(options);
    private readonly Backoff backoff = new() { First = TimeSpan.FromMilliseconds(50), Max = TimeSpan.FromSeconds(2) };
    private Task running = Task.CompletedTask;
    private long waitingBytes;

    /// <summary>Identifies the newest append with entries that was queued. Only Raft's loop sends those.</summary>
    private (ulong Term, ulong After, int Count) lastAppend;

    /// <summary>Many bytes are queued or being written.</summary>
    internal bool IsCongested => Interlocked.Read(ref waitingBytes) > CongestedBytes;

    internal long Dropped => queue.Dropped;

    internal void Start() => running = StreamAsync(stopping.Token);

    internal void Send(Message message)
    {
        if (message.Entries.Count > 0)
        {
            // A leader repeats its probe after every heartbeat. A copy of one that is still waiting would only delay the reply.
            var append = (message.Term, message.LogIndex, message.Entries.Count);
            if (append == lastAppend && IsCongested)
                return;
            lastAppend = append;
        }

        Interlocked.Add(ref waitingBytes, PayloadBytes(message));
        if (queue.TrySend(message))
            return;
        Interlocked.Add(ref waitingBytes, -PayloadBytes(message));
        report(message.Kind == MessageKind.Snapshot ? new PeerEvent.SnapshotSent(peer, Arrived: false) : new PeerEvent.Unreachable(peer));
    }

    /// <summary>Gives up everything that is queued or being sent.</summary>
    internal void Abort() => stopping.Cancel();

    /// <summary>Takes no more messages, and gives the queued ones a moment to be sent.</summary>
    public async ValueTask DisposeAsync()
    {
        queue.Close();
        using (time.CreateTimer(_ => Abort(), null, Grace, Timeout.InfiniteTimeSpan))
            await running;
        channel.Dispose();
    }

    private async Task StreamAsync(CancellationToken stop)
    {
        for (var attempt = 1; await HasAnyAsync(stop); attempt++)
        {
            var began = time.GetTimestamp();
            string reason;
            try
            {
                // The queue keeps what waits for a connection; what was in flight is lost, and Raft sends it again.
                await channel.ClientStreamAsync(RaftMethods.Messages, OutgoingAsync(stop), introduction, stop);
                if (queue.Reader.Completion.IsCompleted)
                    return; // the link is being closed, and everything is sent
                reason = "it ended the stream";
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                return;
            }
            catch (RpcException lost)
            {
                reason = lost.Detail;
            }

            if (time.GetElapsedTime(began) > backoff.Max)
                attempt = 1;
            report(new PeerEvent.Broken(peer));
            var delay = backoff.Delay(attempt, jitter());
            if (attempt == 1)
                log.PeerUnreachable(peer, reason, delay);
            await Task.Delay(delay, time, stop)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    /// <summary>Waits for a message, because without one no connection is needed. False when the link is being closed.</summary>
    private async Task<bool> HasAnyAsync(CancellationToken stop)
    {
        try
        {
            return await queue.Reader.WaitToReadAsync(stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return false;
        }
    }

    private async IAsyncEnumerable<Message> OutgoingAsync(
        CancellationToken stop, [EnumeratorCancellation] CancellationToken callEnds = default)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, callEnds);
        await foreach (var message in queue.Reader.ReadAllAsync(either.Token))
        {
            try
            {
                yield return message;
            }
            finally
            {
                Interlocked.Add(ref waitingBytes, -PayloadBytes(message)); // it was written, or is lost with its stream
            }
        }
    }

    private static long PayloadBytes(Message message)
    {
        long bytes = message.SnapshotData.Length;
        for (var i = 0; i < message.Entries.Count; i++)
            bytes += message.Entries[i].Data.Length;
        return bytes;
    }
}
