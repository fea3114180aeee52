using System.Security.Cryptography;
using System.Text;
using Orchestrator.Worker.Engine;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Host;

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
            Subnets =
            [
                .. new[] { options.DefaultSubnet, options.DefaultHasIpv6 ? options.DefaultSubnet6 : null }.OfType<Subnet>()
                    .Select(subnet => subnet with { Router = options.DefaultRouters.FirstOrDefault(subnet.Prefix.Contains) }),
            ],
            WantsIpv4 = options.DefaultHasIpv6, WantsIpv6 = options.DefaultHasIpv6,
            Mtu = options.DefaultMtu, Bridge = options.DefaultBridge,
        };
        var kept = present with { Subnets = [], Bridge = options.DefaultBridge with { Name = present.Bridge.Name } };
        var problem = options.DefaultRouters.FirstOrDefault(router => !wanted.Subnets.Any(s => router.Equals(s.Router))) is { } outside
            ? $"the default gateway {outside} has not taken effect: give a subnet that contains it with bip or bip6"
            : null;

        // An existing network keeps its MTU, its range and its router unless it is created again.
        var isReplaced = present.Mtu != wanted.Mtu
            || present.Subnets.Any(s => (s.Range is not null || s.Router is not null) && wanted.Lacks(s.Family));
        if (isReplaced || !wanted.Subnets.IsEmpty || wanted.Bridge.Name != present.Bridge.Name || wanted.WantsIpv6 != present.WantsIpv6)
        {
            try
            {
                if (isReplaced)
                    await networks.RemoveNetworkAsync(present.Id, stop);
                await networks.EnsureNetworkAsync(wanted, stop);
                return problem;
            }
            catch (Exception refused) when (refused is NetworkException or IOException)
            {
                var settings = wanted.WantsIpv6 || present.WantsIpv6 ? "ipv6, bip6, fixed-cidr-v6, bip" : "bip";
                if (options.DefaultRouters.Count > 0)
                    settings = "default-gateway, " + settings;
                problem = $"the settings {settings}, fixed-cidr, bridge and mtu have not taken effect: {refused.Message}";

                // If it was removed already, the daemon starts with IPv4 alone, because the host may refuse IPv6.
                if ((await networks.ListNetworksAsync(stop)).All(n => n.Id != present.Id))
                    kept = kept with { WantsIpv4 = false, WantsIpv6 = false };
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
