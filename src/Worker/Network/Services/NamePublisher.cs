using Orchestrator.Linux;
using Orchestrator.Runtime.Client;
using Orchestrator.Runtime.Network;
using Orchestrator.Worker.Network.Plan;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Services;

/// <summary>Gives the shim the names that containers can look up.</summary>
internal sealed class NamePublisher(HostState state, NamespaceThread thread, DnsShimClient dns)
{
    private readonly NameDiffer names = new();
    private int containers;

    /// <summary>
    /// The time between the publications of a burst. Each one builds the views of all containers, so on a full host one for each starting
    /// container would cost the square of their number.
    /// </summary>
    internal TimeSpan Pause => TimeSpan.FromMilliseconds(20 * Math.Min(containers / 50, 4));

    /// <summary>Only the network thread calls it.</summary>
    internal DnsTable Table() => ResolverPlan.Names(state.HealthyServices, state.Sandboxes.Values, state.Networks);

    /// <summary>Returns the version of the service table. Only the publishing loop calls it.</summary>
    internal async Task<ulong> PublishAsync()
    {
        (var changes, var version, containers) = await thread.RunAsync(() => (Update(), state.Services.Version, state.Sandboxes.Count));
        // The table is read in the same step as its version, so that the next changes fit it.
        if (changes.From == 0 || !await dns.TryChangeTableAsync(changes, CancellationToken.None))
            await dns.SetTableAsync(await thread.RunAsync(() => Table() with { Version = Update().To }), CancellationToken.None);
        return version;
    }

    private DnsChanges Update() => names.Update(state.HealthyServices.Names, state.Sandboxes.Values, state.Networks);
}
