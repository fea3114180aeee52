using System.Security.Cryptography;
using System.Text;
using Orchestrator.Worker.Containers.Plan;
using Orchestrator.Worker.Network;

namespace Orchestrator.Worker;

/// <summary>The network <c>bridge</c>, for containers that do not name one.</summary>
internal static class DefaultNetwork
{
    /// <summary>Creates it with the operator's settings. If the host has come to use its subnet, an unused one gets another.</summary>
    /// <returns>The reason why it runs without the configured addresses, MTU or bridge; null if it has them.</returns>
    /// <exception cref="NetworkException">Settings that protect containers have changed while containers use it.</exception>
    internal static async Task<string?> EnsureAsync(INetworks networks, WorkerHostOptions options, CancellationToken stop)
    {
        const string name = ContainerNetworkPlan.DefaultNetwork;
        var id = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{InstanceId.FromDataRoot(options.DataRoot)}/{name}")));
        var present = (await networks.ListNetworksAsync(stop)).FirstOrDefault(n => n.Name == name) ?? new() { Id = id, Name = name };
        var wanted = present with
        {
            Subnets = options.DefaultSubnet is { } subnet ? [subnet] : [], Mtu = options.DefaultMtu, Bridge = options.DefaultBridge,
        };
        var kept = present with { Subnets = [], Bridge = options.DefaultBridge with { Name = present.Bridge.Name } };
        string? problem = null;

        // An existing network keeps its MTU and its range unless it is created again.
        var isReplaced = present.Mtu != wanted.Mtu || (wanted.Subnets.IsEmpty && present.Subnets.Any(s => s.Range is not null));
        if (isReplaced || !wanted.Subnets.IsEmpty || wanted.Bridge.Name != present.Bridge.Name)
        {
            try
            {
                if (isReplaced)
                    await networks.RemoveNetworkAsync(present.Id, stop);
                await networks.EnsureNetworkAsync(wanted, stop);
                return null;
            }
            catch (Exception refused) when (refused is NetworkException or IOException)
            {
                problem = $"the settings bip, fixed-cidr, bridge and mtu have not taken effect: {refused.Message}";
            }
        }

        try
        {
            await networks.EnsureNetworkAsync(kept, stop);
            return problem;
        }
        catch (NetworkException inUse) when (present.Bridge != kept.Bridge)
        {
            throw new NetworkException($"the settings icc and ip-masq cannot take effect: {inUse.Message}. "
                + "Stop the containers with 'orch system teardown --keep-data --yes', or take the change back");
        }
    }
}
