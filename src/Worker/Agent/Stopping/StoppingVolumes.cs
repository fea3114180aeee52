using Orchestrator.Runtime.Client;
using Orchestrator.Worker.Agent.Volumes;

namespace Orchestrator.Worker.Agent.Stopping;

/// <summary>The node's owned volumes, as a planned stop uses them.</summary>
internal sealed class StoppingVolumes(VolumeAgent agent, LeaseSuspension suspension, Func<TimeSpan> bootTime)
{
    /// <summary>A lease that is given back to the shim has to last until the next heartbeats renew it.</summary>
    private static readonly TimeSpan MinLease = TimeSpan.FromSeconds(5);

    internal LeaseSuspension Suspension => suspension;

    /// <summary>The node needs a lease, or grants one.</summary>
    internal bool UsesLeases => agent.Runners.Any(runner => runner.Context.Newest is { NeedsLease: true } or { IsStandby: true });

    /// <summary>The volumes that have standbys, and of which this node is the primary.</summary>
    internal IReadOnlyList<string> Leased => [.. Primaries.Select(runner => runner.Context.Name)];

    /// <summary>The volumes with a standby that may still get the last copy. The final copy of a move is the last one.</summary>
    internal IReadOnlyList<string> Uncopied =>
    [
        .. from runner in Primaries
           let record = runner.Context.Newest?.Record
           where record is { Move: not { IsFinal: true } } && runner.Observed is { } observed && !record.Standbys.All(node =>
               observed.Standbys.Any(copy => copy.Node == node
                   && (copy.SnapshotTime >= runner.Context.LastCopyAfter || copy.Error is not null)))
           select runner.Context.Name,
    ];

    private IEnumerable<VolumeRunner> Primaries => agent.Runners.Where(runner => runner.Context.Newest is { NeedsLease: true });

    /// <summary>A volume whose data is lost gets no lease, and needs none. One of a past epoch has to lose its containers first.</summary>
    internal Task<bool> TryResumeAsync() => suspension.TryResumeAsync(
        agent.Runners.Select(runner => runner.Context)
            .Where(volume => volume.State.Current.IsLeased && volume.Newest?.Record.Status is not { ActiveEpoch: 0, Error: not null })
            .Select(volume => volume.Name),
        bootTime() + MinLease);

    internal void BeginLastCopies(DateTimeOffset now)
    {
        foreach (var runner in Primaries)
        {
            runner.Context.LastCopyAfter = now;
            runner.Changed();
        }
    }
}
