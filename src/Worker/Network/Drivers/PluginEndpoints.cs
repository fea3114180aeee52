using System.Collections.Immutable;
using System.Net;
using System.Net.NetworkInformation;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Orchestrator.Runtime.Plugins;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Network.Plan;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Drivers;

/// <summary>Asks plugins for containers' addresses and interfaces. For endpoints on other networks its methods do nothing.</summary>
internal sealed class PluginEndpoints(PluginHost plugins, PluginHoldStore holds, PluginHoldReleaser returns, AddressReplay replay)
{
    /// <summary>
    /// Asks for the addresses of a container's endpoints. The caller has to release them with <see cref="ReleaseAsync"/>.
    /// </summary>
    /// <exception cref="NetworkException">A plugin refused, or does not respond.</exception>
    internal async Task<SandboxRequest> OpenAsync(SandboxRequest container)
    {
        if (container.Endpoints.All(endpoint => holds.Find(endpoint.NetworkId) is null))
            return container;
        var opened = ImmutableArray.CreateBuilder<EndpointRequest>();
        try
        {
            foreach (var endpoint in container.Endpoints)
                opened.Add(await OpenAsync(container, endpoint));
            return container with { Endpoints = opened.ToImmutable() };
        }
        catch
        {
            await ReleaseAsync(opened);
            throw;
        }
    }

    /// <summary>Asks for the address of one endpoint.</summary>
    internal async Task<EndpointRequest> OpenAsync(SandboxRequest container, EndpointRequest wanted)
    {
        if (holds.Find(wanted.NetworkId) is not { } network)
            return wanted;
        await returns.ReleaseUnusedAsync(network.Id); // the container may ask for the address that its last run had
        // The network's driver does not know the endpoint yet, so it has nothing to give up.
        var hold = network with { Id = IdText.Host(RandomNumberGenerator.GetBytes(32)), Driver = null, Pools = [], Addresses = [] };
        if (network.AddressDriver is null)
        {
            holds.Keep(hold);
            return wanted with { HoldId = hold.Id };
        }

        return await AskAsync(container, network, network.AddressDriver, async () =>
        {
            var driver = new AddressDriver(await plugins.GetAsync(network.AddressDriver, AddressDriver.Kind, CancellationToken.None));
            await replay.EnsureAsync(network.AddressDriver);
            var mac = wanted.Mac;
            if (mac is null && (await driver.CapabilitiesAsync()).RequiresMac)
                mac = LinkNames.Mac(new IPAddress(RandomNumberGenerator.GetBytes(4)));
            var given = await RequestAsync(driver, network, container, wanted.Address, mac);
            holds.Keep(hold with { Addresses = [given] });
            var range = network.Pools.First(pool => pool.Id == given.Pool).Prefix;
            if (!range.Contains(given.Address))
                await returns.ReleaseHoldAsync(hold.Id);
            AddressDriver.Check(range, given.Address);
            return wanted with { HoldId = hold.Id, Address = given.Address, Mac = mac };
        });
    }

    /// <summary>Lets the networks' plugins make the container's interfaces.</summary>
    /// <param name="netns">The path of the container's network namespace.</param>
    internal async Task<ImmutableArray<EndpointInfo>> JoinAsync(
        SandboxRequest container, ImmutableArray<EndpointInfo> endpoints, string netns)
    {
        if (endpoints.All(endpoint => endpoint.HoldId is null))
            return endpoints;
        var joined = ImmutableArray.CreateBuilder<EndpointInfo>();
        foreach (var (wanted, endpoint) in container.Endpoints.Zip(endpoints))
            joined.Add(await JoinAsync(container, wanted, endpoint, netns));
        return joined.ToImmutable();
    }

    /// <summary>Lets the network's plugin make one interface.</summary>
    internal async Task<EndpointInfo> JoinAsync(SandboxRequest container, EndpointRequest wanted, EndpointInfo endpoint, string netns)
    {
        if (holds.Find(endpoint.HoldId) is not { } hold || holds.Find(endpoint.NetworkId)?.Driver is not { } name)
            return endpoint;
        return await AskAsync(container, hold, name, async () =>
        {
            var driver = new NetworkPluginClient(await plugins.GetAsync(name, NetworkPluginClient.Kind, CancellationToken.None));
            var mac = wanted.Mac is null ? "" : string.Join(':', wanted.Mac.GetAddressBytes().Select(part => part.ToString("x2")));
            holds.Keep(hold = hold with { Driver = name });
            var address = endpoint.Address is null ? "" : $"{endpoint.Address}/{endpoint.PrefixLength}";
            var addresses = new DriverInterface { Address = address, MacAddress = mac };
            var created = await CreateAsync(driver, hold, addresses, PluginOptions.Build(container, wanted));
            var response = await driver.JoinAsync(hold.NetworkId, hold.Id, netns, PluginOptions.Build(container, wanted));
            return PluginResponsePlan.Joined(PluginResponsePlan.Created(endpoint, wanted.Mac, created), response);
        });
    }

    /// <summary>
    /// Lets the plugin whose endpoint has the container's default route publish the container's ports. Returns those that it says it
    /// has published.
    /// </summary>
    /// <exception cref="NetworkException">The container has ports, and the plugin cannot publish them.</exception>
    internal async Task<ImmutableArray<BoundPort>> PublishAsync(SandboxRequest container, EndpointInfo wayOut)
    {
        if (holds.Find(wayOut.HoldId) is not { Driver: { } name } hold)
            return [];
        var wanted = container.Endpoints.First(endpoint => endpoint.HoldId == hold.Id);
        holds.Keep(hold with { Publishes = true });
        return await AskAsync(container, hold, name, async () =>
        {
            var driver = new NetworkPluginClient(await plugins.GetAsync(name, NetworkPluginClient.Kind, CancellationToken.None));
            var publishes = await driver.PublishAsync(hold.NetworkId, hold.Id, PluginOptions.Build(container, wanted));
            if (container.HostPorts.IsEmpty)
                return [];
            return publishes ? PluginOptions.Ports(await driver.FactsAsync(hold.NetworkId, hold.Id)) : throw new NetworkException(
                $"container {container.Name}: the driver {name} of network {hold.Network} does not publish ports: "
                + "leave them out, or connect the container to a bridge network too, with a higher gateway priority");
        });
    }

    /// <summary>Releases the plugins' holds for the endpoints. Does not fail if a plugin is unreachable.</summary>
    internal async Task ReleaseAsync(IEnumerable<EndpointRequest> endpoints)
    {
        foreach (var endpoint in endpoints)
            await returns.ReleaseHoldAsync(endpoint.HoldId);
    }

    private async Task<DriverInterface> CreateAsync(NetworkPluginClient driver, PluginHold hold, DriverInterface wanted, JsonObject options)
    {
        try
        {
            return await driver.CreateEndpointAsync(hold.NetworkId, hold.Id, wanted, options);
        }
        catch (PluginException e) when (e.Fault == PluginFault.Refused)
        {
            holds.Keep(hold with { Driver = null }); // it has created nothing that it could delete
            throw;
        }
    }

    private static async Task<HeldAddress> RequestAsync(
        AddressDriver driver, PluginHold network, SandboxRequest container, IPAddress? wanted, PhysicalAddress? mac)
    {
        var options = new Dictionary<string, string>(StringComparer.Ordinal) { [AddressDriver.NameOption] = container.Name };
        if (mac is not null)
            options[AddressDriver.MacOption] = string.Join(':', mac.GetAddressBytes().Select(part => part.ToString("x2")));
        PluginException? full = null;
        foreach (var pool in network.Pools.Where(pool => wanted is null || pool.Prefix.Contains(wanted)))
        {
            try
            {
                return new(pool.Id, await driver.RequestAddressAsync(pool.Id, wanted?.ToString(), options));
            }
            catch (PluginException e) when (e.Fault == PluginFault.Refused)
            {
                full = e; // the next range may have a free address
            }
        }

        throw full ?? new PluginException(
            PluginFault.Refused, $"address {wanted} is not in {string.Join(" or ", network.Pools.Select(pool => pool.Prefix))}");
    }

    private static async Task<T> AskAsync<T>(SandboxRequest container, PluginHold hold, string driver, Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (PluginException e)
        {
            throw PluginFailures.Create($"container {container.Name}: network {hold.Network}", driver, e);
        }
    }
}
