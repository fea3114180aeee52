namespace Orchestrator.Worker.Volumes.Replication;

/// <summary>Data on a received copy's disk that gives way to a copy. Both calls block.</summary>
/// <param name="Measure">Returns the bytes of the sources of moves among it.</param>
/// <param name="Free">Deletes some of it, until these bytes and inodes are free above the floor or nothing is left.</param>
internal sealed record SpareSpace(Func<long> Measure, Action<long, long> Free)
{
    internal static SpareSpace None { get; } = new(() => 0, (_, _) => { });
}
