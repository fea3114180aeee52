using System.Collections.Immutable;
using System.Net;
using Microsoft.Extensions.Logging;
using Orchestrator.Worker.Network.Kernel;
using Orchestrator.Worker.Network.Plan;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Services;

/// <summary>
/// Passive health check: ejects backends that do not respond, before the managers know that their host is gone. Only the network thread
/// uses this object.
/// </summary>
internal sealed class EjectedBackends(HostState state, HostKernel kernel, TimeProvider time, ILogger log)
{
    /// <summary>
    /// The kernel of a living host replies to the first packet of a connection without its program. A client retries after a second, and
    /// should then meet another backend.
    /// </summary>
    internal static readonly TimeSpan ResponseTimeout = TimeSpan.FromMilliseconds(500);

    private ImmutableDictionary<IPAddress, Ejection> known = ImmutableDictionary<IPAddress, Ejection>.Empty;

    /// <summary>Whether this host can send connections to more than one backend at all.</summary>
    internal bool HasChoice => state.Services.Ports.Any(port => port.Backends.Length > 1)
        || state.Services.VirtualAddresses.Any(address => address.Backends.Length > 1);

    /// <summary>
    /// Reads the unresponsive backends that the kernel has recorded. Returns whether the set of ejected backends has changed.
    /// </summary>
    internal bool Refresh()
    {
        var unresponsive = kernel.Outliers.Values.SelectMany(rules => rules.ListUnresponsive(ResponseTimeout)).ToList();
        if (unresponsive.Count == 0 && known.IsEmpty)
            return false;
        var backends = Backends();
        var silent = unresponsive.Where(backends.Contains).ToList();
        foreach (var address in silent)
            kernel.Outliers[address.AddressFamily].Forget(address);
        // An address that no service has any more may soon be another task's.
        var plan =
            EjectionPlan.Build(known.RemoveRange(known.Keys.Where(address => !backends.Contains(address))), silent, time.GetUtcNow());
        known = plan.Known;
        if (plan.Ejected.SetEquals(state.Ejected))
            return false;
        foreach (var address in plan.Ejected.Except(state.Ejected))
            log.BackendEjected(address, (int)known[address].Duration.TotalSeconds);
        state.Ejected = plan.Ejected;
        return true;
    }

    /// <summary>The addresses of the services' tasks to which this host can send connections.</summary>
    internal HashSet<IPAddress> Backends() =>
    [
        .. state.Services.Ports.SelectMany(port => port.Backends).Select(backend => backend.Address),
        .. state.Services.VirtualAddresses.SelectMany(address => address.Backends),
        .. state.Services.Names.SelectMany(name => name.Addresses),
    ];
}
