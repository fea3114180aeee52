using System.Security.Cryptography;
using System.Text;
using Orchestrator.Worker.Containers.Plan;
using Orchestrator.Worker.Network;

namespace Orchestrator.Worker;

/// <summary>The network <c>bridge</c>, for containers that do not name one.</summary>
internal static class DefaultNetwork
{
    /// <summary>Creates it. If the host has come to use its subnet, an unused one gets another.</summary>
    /// <exception cref="NetworkException">Its settings have changed while containers use it.</exception>
    internal static async Task EnsureAsync(INetworks networks, WorkerHostOptions options, CancellationToken stop)
    {
        const string name = ContainerNetworkPlan.DefaultNetwork;
        var id = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{InstanceId.FromDataRoot(options.DataRoot)}/{name}")));
        var bridge = (await networks.ListNetworksAsync(stop)).FirstOrDefault(n => n.Name == name) ?? new() { Id = id, Name = name };
        try
        {
            await networks.EnsureNetworkAsync(bridge with { Subnets = [], Bridge = options.DefaultBridge }, stop);
        }
        catch (NetworkException inUse) when (bridge.Bridge != options.DefaultBridge)
        {
            throw new NetworkException($"the settings icc and ip-masq cannot take effect: {inUse.Message}. "
                + "Stop the containers with 'orch system teardown --keep-data --yes', or take the change back");
        }
    }
}
