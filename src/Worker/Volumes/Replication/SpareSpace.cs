namespace Orchestrator.Worker.Volumes.Replication;

/// <summary>Data on a replica's disk that gives way to a copy. Both calls block.</summary>
/// <param name="Measure">Returns its bytes.</param>
/// <param name="FreeUntil">Deletes some of it, until the condition holds or nothing is left.</param>
internal sealed record SpareSpace(Func<long> Measure, Action<Func<bool>> FreeUntil)
{
    internal static SpareSpace None { get; } = new(() => 0, _ => { });
}
