using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Host;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>Keeps on this host the networks of the cluster that its tasks need, and no others.</summary>
/// <param name="configure">Gives a network the settings of this host's configuration-only network.</param>
internal sealed class RequiredNetworks(INetworks networks, Func<Shared.Model.Network, HostNetwork> configure, ILogger log)
{
    // The IDs of the cluster's networks that this node needs; null until the manager has sent them.
    private volatile HashSet<string>? requiredNetworks;

    /// <summary>
    /// Networks that could not be created. They are tried again when a task needs them, because the cause may be gone by then.
    /// </summary>
    private readonly ConcurrentDictionary<string, Shared.Model.Network> missing = new(StringComparer.Ordinal);

    internal async Task EnsureAsync(IReadOnlyList<Shared.Model.Network> all, CancellationToken stop)
    {
        requiredNetworks = [.. all.Select(n => n.Id.Value)];
        missing.Clear();
        foreach (var network in all)
        {
            try
            {
                await EnsureNetworkAsync(network, stop);
            }
            catch (Exception e) when (!stop.IsCancellationRequested && !LoopWork.EndsProcess(e))
            {
                missing[network.Id.Value] = network; // tried again for each task on it; the other networks are still created
                log.NetworkFailed(network.Name, e.Message);
            }
        }
    }

    internal async Task CreateMissingAsync(ServiceTask task, CancellationToken stop)
    {
        foreach (var id in task.NetworksAttachments.Select(TaskContainerPlan.IdOf))
        {
            if (!missing.TryGetValue(id, out var network))
                continue;
            try
            {
                await EnsureNetworkAsync(network, stop);
                missing.TryRemove(id, out _);
            }
            catch (Exception e) when (!stop.IsCancellationRequested && !LoopWork.EndsProcess(e))
            {
                // A network that could not get further subnets keeps working with those that it has.
                if (!(await networks.ListNetworksAsync(stop)).Any(n => n.Id == id))
                    throw new TaskFailedException(
                        e is NetworkException ? e.Message : $"network {network.Name} cannot be created on this node: {e.Message}", e);
            }
        }
    }

    internal async Task PruneAsync(CancellationToken stop)
    {
        if (requiredNetworks is not { } keep)
            return;
        foreach (var network in await networks.ListNetworksAsync(stop))
        {
            if (!network.IsOfCluster || keep.Contains(network.Id))
                continue;
            try
            {
                await networks.RemoveNetworkAsync(network.Id, stop);
            }
            catch (NetworkException)
            {
                // A container is still attached. This is tried again when the next task is removed.
            }
        }
    }

    private async Task EnsureNetworkAsync(Shared.Model.Network network, CancellationToken stop)
    {
        if (network.ConfigFrom is null)
            await networks.EnsureNetworkAsync(NetworkTables.From(network), stop);
        else if (!(await networks.ListNetworksAsync(stop)).Any(existing => existing.Id == network.Id.Value))
            await networks.EnsureNetworkAsync(configure(network), stop);
    }
}
