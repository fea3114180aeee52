using Orchestrator.Shared.Model;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.Volumes;

namespace Orchestrator.Worker.Agent.Standbys;

/// <summary>
/// Keeps on a standby's disk the planned stops that have begun since its copy: its own, and its primary's if no leader has heard that. The
/// next leader learns them before it can promote the copy. Thread-safe.
/// </summary>
internal sealed class StandbyStops(VolumeContext volume)
{
    private long count;

    /// <summary>Grows with each stop. Read it before a copy begins, for <see cref="Clear"/>.</summary>
    internal long Count => Interlocked.Read(ref count);

    internal void Add(NodeId stopped)
    {
        Interlocked.Increment(ref count);

        // The stop of a former primary no longer counts.
        volume.State.Update(state => state.StoppedNodes.Contains(stopped)
            ? state
            : state with { StoppedNodes = [.. state.StoppedNodes.Where(node => node == volume.Newest?.Node || IsPrimary(node)), stopped] });
        volume.Wake();
    }

    /// <summary>Call it when the request has brought the copy up to date. A stop that began during the request stays.</summary>
    internal void Clear(VolumePeerRequest request, long countBefore)
    {
        if (volume.State.Current.StoppedNodes.Count == 0 || request.IsStopping)
            return;
        volume.State.Update(state => Count == countBefore && !volume.Services.IsStopping ? state with { StoppedNodes = [] } : state);
        volume.Wake();
    }

    private bool IsPrimary(NodeId node) => volume.Newest?.Record.Primary == node;
}
