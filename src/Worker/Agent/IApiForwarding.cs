using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Agent;

/// <summary>The node's proxy, as the agent uses it. The daemon implements it with a process, and the simulation with a table.</summary>
public interface IApiForwarding
{
    /// <summary>
    /// Completes when no new request can start on a removed backend. Changes take effect in the order of the calls, even if they overlap. A
    /// table without routes ends the proxy.
    /// </summary>
    Task ApplyAsync(ProxyChanges changes, CancellationToken stop);

    /// <summary>Completes when the proxy has no request in flight to the address.</summary>
    Task DrainAsync(string address, CancellationToken stop);

    /// <summary>The requests to canaries since the last call; null if there were none.</summary>
    IReadOnlyList<CanarySample>? TakeCanarySamples();

    /// <summary>Returns the new request counts of the services that had errors recently. Returns null in place of an empty list.</summary>
    IReadOnlyList<RequestSample>? TakeRequestSamples();

    /// <summary>The requests of autoscaled services since the last call; null if the proxy does not respond.</summary>
    Task<IReadOnlyList<RequestCount>?> TakeRequestCountsAsync(CancellationToken stop);

    /// <summary>Waits until requests are held for services that scale to zero, and returns these. It may also end without any.</summary>
    Task<IReadOnlyList<ServiceId>> WaitForHeldRequestsAsync(CancellationToken stop);
}
