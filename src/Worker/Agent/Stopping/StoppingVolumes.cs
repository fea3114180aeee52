using Orchestrator.Runtime.Client;
using Orchestrator.Shared.Standbys;
using Orchestrator.Worker.Agent.Standbys;
using Orchestrator.Worker.Agent.Volumes;

namespace Orchestrator.Worker.Agent.Stopping;

/// <summary>The node's owned volumes, as a planned stop uses them.</summary>
internal sealed class StoppingVolumes(VolumeAgent agent, LeaseSuspension suspension, Func<TimeSpan> bootTime)
{
    internal LeaseSuspension Suspension => suspension;

    /// <summary>The node needs a lease, or grants one.</summary>
    internal bool UsesLeases => agent.Runners.Any(runner => runner.Context.Newest is { HasStandbys: true } or { IsStandby: true });

    /// <summary>The volumes that have standbys, and of which this node is the primary.</summary>
    internal IReadOnlyList<string> Leased => [.. Primaries.Select(runner => runner.Context.Name)];

    /// <summary>The volumes with a standby that may still get the last copy. The leader decides how long to wait for a move.</summary>
    internal IReadOnlyList<string> Uncopied =>
    [
        .. from runner in Primaries
           let role = runner.Context.Newest
           where role is not null && runner.Observed is { } observed && StandbySender.OwesCopy(role, observed, runner.Context.LastCopyAfter)
           select runner.Context.Name,
    ];

    private IEnumerable<VolumeRunner> Primaries => agent.Runners.Where(runner => runner.Context.Newest is { HasStandbys: true });

    /// <summary>
    /// A lease that is given back to the shim has to last until the next heartbeats renew it. The leader grants a node one lease, which is
    /// as long as the shortest of its volumes, and the heartbeats keep pace with that length.
    /// </summary>
    private TimeSpan MinLease => agent.Runners.Select(runner => runner.Context.Newest).Where(role => role is { IsPrimary: true })
        .Select(role => role!.Record.LeaseLength).Append(FailoverPolicy.MaxLease).Min() / 3;

    /// <summary>A volume whose data is lost gets no lease, and needs none. One of a past epoch has to lose its containers first.</summary>
    internal Task<bool> TryResumeAsync() => suspension.TryResumeAsync(
        agent.Runners.Select(runner => runner.Context)
            .Where(volume => volume.State.Current.IsLeased && volume.Newest?.Record.Status is not { ActiveEpoch: 0, Error: not null })
            .Select(volume => volume.Name),
        bootTime() + MinLease);

    /// <summary>From now on the node's standby copies may miss writes of a primary that stops too.</summary>
    internal void BeginStop()
    {
        agent.Services.IsStopping = true;
        foreach (var runner in agent.Runners)
        {
            if (runner.Context.Stored is { IsStandby: true } role)
                agent.Services.Work.Try("recording a planned stop", () => runner.Receiver.Stops.Add(role.Node));
        }
    }

    /// <summary>The node goes on after all. The next copies end what its standbys have recorded.</summary>
    internal void EndStop() => (agent.Services.IsStopping, agent.Services.IsStopUnheard) = (false, false);

    /// <summary>Leaves the stop with the standbys, for the next leader. One that is stopped itself has recorded that.</summary>
    internal Task NotifyStandbysAsync(CancellationToken stop)
    {
        agent.Services.IsStopUnheard = true;
        return Task.WhenAll(
            from runner in Primaries
            let active = runner.Active
            where active is not null
            from standby in active.Role.Record.Standbys
            select agent.Services.Work.TryAsync("telling a standby of a planned stop", () => active.NotifyAsync(standby, stop), stop));
    }

    internal void BeginLastCopies(DateTimeOffset now)
    {
        foreach (var runner in Primaries)
        {
            runner.Context.LastCopyAfter = now;
            runner.Changed();
        }
    }
}
