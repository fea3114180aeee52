using Orchestrator.Shared.Metrics;

namespace Orchestrator.Manager.Raft.Node;

/// <summary>
/// Measures how long votes and entries take until they are durable in this voter's journal. Only the voter's loop uses this object.
/// </summary>
internal sealed class AppendTimes(TimeProvider time, Histogram durations)
{
    private readonly Queue<(ulong Ticket, long Began)> waiting = new();

    internal void Begins(ulong ticket) => waiting.Enqueue((ticket, time.GetTimestamp()));

    internal void Durable(ulong ticket)
    {
        while (waiting.TryPeek(out var first) && first.Ticket <= ticket)
            durations.Add(time.GetElapsedTime(waiting.Dequeue().Began));
    }
}
