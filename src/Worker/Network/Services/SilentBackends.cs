using System.Collections.Immutable;
using System.Net;
using Microsoft.Extensions.Logging;
using Orchestrator.Worker.Network.Bridge;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Services;

/// <summary>
/// Passive health check: ejects backends that do not respond, before the managers know that their host is gone. Only the network thread
/// uses this object.
/// </summary>
internal sealed class SilentBackends(HostState state, HostKernel kernel, TimeProvider time, ILogger log)
{
    /// <summary>
    /// The kernel of a living host replies to the first packet of a connection without its program. A client retries after a second, and
    /// should then meet another backend.
    /// </summary>
    internal static readonly TimeSpan AnswerTime = TimeSpan.FromMilliseconds(500);

    private ImmutableDictionary<IPAddress, Silence> known = ImmutableDictionary<IPAddress, Silence>.Empty;

    /// <summary>Whether this host can send connections to more than one backend at all.</summary>
    internal bool HasChoice => state.Services.Ports.Any(port => port.Backends.Length > 1)
        || state.Services.VirtualAddresses.Any(address => address.Backends.Length > 1);

    /// <summary>
    /// Reads the unresponsive backends that the kernel has recorded. Returns whether the set of ejected backends has changed.
    /// </summary>
    internal bool Look()
    {
        var unanswered = kernel.Answers.Unanswered(AnswerTime);
        if (unanswered.Count == 0 && known.IsEmpty)
            return false;
        var backends = Backends();
        var silent = unanswered.Where(backends.Contains).ToList();
        foreach (var address in silent)
            kernel.Answers.Forget(address);
        // An address that no service has any more may soon be another task's.
        var plan = SilencePlan.Of(known.RemoveRange(known.Keys.Where(address => !backends.Contains(address))), silent, time.GetUtcNow());
        known = plan.Known;
        if (plan.Out.SetEquals(state.Silent))
            return false;
        foreach (var address in plan.Out.Except(state.Silent))
            log.BackendSilent(address, (int)known[address].Rest.TotalSeconds);
        state.Silent = plan.Out;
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
