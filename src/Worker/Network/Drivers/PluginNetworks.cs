using System.Collections.Immutable;
using System.Net;
using System.Security.Cryptography;
using Orchestrator.Linux;
using Orchestrator.Runtime.Plugins;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Network.Plan;
using Orchestrator.Worker.Network.Setup;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Drivers;

/// <summary>
/// Creates networks whose containers a plugin connects, or whose addresses a plugin gives. If a plugin fails, nothing of the network is
/// left.
/// </summary>
/// <param name="thread">The network thread.</param>
internal sealed class PluginNetworks(
    PluginHost plugins, PluginHoldStore holds, PluginHoldReleaser returns, NamespaceThread thread, NetworkSetup networks)
{
    /// <summary>Docker's name for the ranges that the engine itself gives.</summary>
    private const string OwnSpace = "LocalDefault";

    /// <summary>The maximum number of ranges that an address driver may offer until one is free on this host.</summary>
    private const int MaxOffers = 64;

    private static readonly Dictionary<string, string> NoAddresses = [];

    /// <param name="network">Its <see cref="HostNetwork.Plugins"/> are set.</param>
    internal async Task<HostNetwork> CreateAsync(HostNetwork network)
    {
        // The network's driver does not know the network yet, so it has nothing to give up.
        var hold = new PluginHold
        {
            Id = network.Id,
            NetworkId = network.Id,
            Network = network.Name,
            AddressDriver = network.Plugins!.AddressDriver,
            AddressOptions = network.Plugins.Ipam.Options,
            Space = OwnSpace,
        };
        try
        {
            if (hold.AddressDriver is { } addresses)
                (hold, network) = await AskAsync(network.Name, addresses, () => RequestRangesAsync(hold, network, addresses));
            if (network.IsOfPlugin)
                network = await ConnectAsync(hold, network);
            else
                holds.Keep(hold);
            return await thread.RunAsync(() => networks.Ensure(network));
        }
        catch
        {
            await returns.ReleaseHoldAsync(network.Id);
            throw;
        }
    }

    /// <summary>Lets the network's driver create it.</summary>
    private async Task<HostNetwork> ConnectAsync(PluginHold hold, HostNetwork network)
    {
        network = await thread.RunAsync(() => networks.Choose(network)); // the driver gets the subnet
        return await AskAsync(network.Name, network.Driver, async () =>
        {
            var driver = new NetworkPluginClient(await plugins.GetAsync(network.Driver, NetworkPluginClient.Kind, CancellationToken.None));
            if (!await driver.IsLocalAsync())
                throw new PluginException(
                    PluginFault.Refused,
                    "its networks span hosts (scope global), which is not supported in swarm mode or outside of it: use overlay");
            holds.Keep(hold with { Driver = network.Driver });
            try
            {
                await driver.CreateAsync(Described(hold, network));
                return network;
            }
            catch (PluginException e) when (e.Fault == PluginFault.Refused)
            {
                holds.Keep(hold); // it has created nothing that it could delete
                throw;
            }
        });
    }

    private static DriverNetwork Described(PluginHold hold, HostNetwork network) => new()
    {
        NetworkId = network.Id,
        Options = new() { Generic = network.Plugins!.Options, Internal = network.Internal },
        Ipv4Data = network.HasNullIpam ? [new(NetworkPlugins.NullDriver, NetworkPlugins.NullSubnet)] :
        [
            .. network.Subnets.Select(
                (subnet, i) =>
                    Described(hold, subnet, network.Plugins.Ipam.Config.ElementAtOrDefault(i)?.AuxiliaryAddresses ?? NoAddresses)),
        ],
    };

    private static DriverRange Described(PluginHold hold, Subnet subnet, IReadOnlyDictionary<string, string> reserved)
    {
        var length = subnet.Prefix.PrefixLength;
        return new(hold.Space, subnet.Prefix.ToString())
        {
            Gateway = $"{subnet.Gateway}/{length}",
            AuxAddresses = reserved.ToDictionary(named => named.Key, named => $"{named.Value}/{length}", StringComparer.Ordinal),
        };
    }

    /// <summary>Asks the address driver for the network's ranges, their gateways and the reserved addresses.</summary>
    private async Task<(PluginHold Hold, HostNetwork Network)> RequestRangesAsync(PluginHold hold, HostNetwork network, string name)
    {
        var driver = new AddressDriver(await plugins.GetAsync(name, AddressDriver.Kind, CancellationToken.None));
        hold = hold with { Space = await driver.SpaceAsync() };
        var ipam = network.Plugins!.Ipam;
        var subnets = ImmutableArray.CreateBuilder<Subnet>();
        foreach (var wanted in ipam.Config.Count == 0 ? [new IpamConfig()] : ipam.Config)
        {
            var pool = string.IsNullOrEmpty(wanted.Subnet)
                ? await FreeRangeAsync(driver, hold, network)
                : await driver.RequestPoolAsync(hold.Space, wanted.Subnet, wanted.IpRange, ipam.Options);
            holds.Keep(hold = hold with { Pools = hold.Pools.Add(new(pool.Id, pool.Prefix) { Range = wanted.IpRange }) });
            var gateway = string.IsNullOrEmpty(wanted.Gateway) ? pool.Gateway : null;
            if (gateway is null)
                holds.Keep(hold = With(hold, pool, gateway = await driver.RequestGatewayAsync(pool.Id, wanted.Gateway)));
            AddressDriver.Check(pool.Prefix, gateway);
            var reserved = new List<IPAddress>();
            foreach (var address in wanted.AuxiliaryAddresses?.Values ?? [])
            {
                reserved.Add(await driver.RequestAddressAsync(pool.Id, address));
                holds.Keep(hold = With(hold, pool, reserved[^1]));
            }

            subnets.Add(new(pool.Prefix, gateway) { Reserved = reserved.Count > 0 ? [.. reserved] : null });
        }

        return (hold, network with { Subnets = subnets.ToImmutable() });
    }

    private static PluginHold With(PluginHold hold, AllocatedPool pool, IPAddress address) =>
        hold with { Addresses = hold.Addresses.Add(new(pool.Id, address)) };

    /// <summary>
    /// Asks for ranges until one is free on this host. The others are kept until then, so that the driver does not offer them again.
    /// </summary>
    private async Task<AllocatedPool> FreeRangeAsync(AddressDriver driver, PluginHold hold, HostNetwork network)
    {
        var taken = await thread.RunAsync(() => networks.Ranges.BesideNetwork(network.Id, bridge: ""));
        var unfit = hold with { Id = IdText.Host(RandomNumberGenerator.GetBytes(32)), Driver = null, Pools = [], Addresses = [] };
        try
        {
            while (true)
            {
                var pool = await driver.RequestPoolAsync(hold.Space, subnet: null, range: null, network.Plugins!.Ipam.Options);
                if (!taken.Any(range => SubnetPlan.Overlap(range.Prefix, pool.Prefix)))
                    return pool;
                if (unfit.Pools.Length == MaxOffers || unfit.Pools.Any(other => other.Id == pool.Id))
                    throw new PluginException(
                        PluginFault.Refused,
                        $"this host already uses the range {pool.Prefix} that the driver offers: choose another with --subnet");
                holds.Keep(unfit = unfit with { Pools = unfit.Pools.Add(new(pool.Id, pool.Prefix)) });
            }
        }
        finally
        {
            await returns.ReleaseHoldAsync(unfit.Id);
        }
    }

    private static async Task<T> AskAsync<T>(string network, string driver, Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (PluginException e)
        {
            throw PluginFailures.Create($"network {network}", driver, e);
        }
    }
}
