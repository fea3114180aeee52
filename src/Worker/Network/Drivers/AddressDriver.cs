using System.Net;
using System.Net.Sockets;
using Orchestrator.Runtime.Plugins;
using Orchestrator.Shared.Model.Formats;
using Json = Orchestrator.Worker.Network.Drivers.AddressMessagesJson;

namespace Orchestrator.Worker.Network.Drivers;

/// <summary>A range that an address driver has allocated to a network.</summary>
/// <param name="Gateway">Null: the driver has to be asked for it.</param>
internal sealed record AllocatedPool(string Id, IPNetwork Prefix, IPAddress? Gateway);

/// <summary>
/// The client of an IPAM plugin, which allocates addresses, in Docker's protocol. All methods throw <see cref="PluginException"/>.
/// </summary>
/// <param name="limit">
/// Each method is called once, and the response has to come within this time; null: the protocol's own timeouts, with retries.
/// </param>
internal sealed class AddressDriver(Plugin plugin, TimeSpan? limit = null)
{
    internal const string Kind = "IpamDriver";

    /// <summary>Docker's name for an interface's MAC among a request's options.</summary>
    internal const string MacOption = "com.docker.network.endpoint.macaddress";

    /// <summary>Docker's name for the container's name among a request's options.</summary>
    internal const string NameOption = "com.docker.network.endpoint.name";

    private const string Gateway = "com.docker.network.gateway";
    private static readonly TimeSpan CallTimeout = TimeSpan.FromMinutes(1);
    private static readonly Dictionary<string, string> ForGateway = new(StringComparer.Ordinal) { ["RequestAddressType"] = Gateway };
    private static readonly Dictionary<string, string> NoOptions = [];

    private static readonly PluginMethod<NoRequest, AddressCapabilities> GetCapabilities =
        new($"{Kind}.GetCapabilities", Json.NoRequest, Json.AddressCapabilities, CallTimeout);
    private static readonly PluginMethod<NoRequest, AddressSpaces> GetSpaces =
        new($"{Kind}.GetDefaultAddressSpaces", Json.NoRequest, Json.AddressSpaces, CallTimeout);
    private static readonly PluginMethod<PoolRequest, PoolResponse> RequestPool =
        new($"{Kind}.RequestPool", Json.PoolRequest, Json.PoolResponse, CallTimeout);
    private static readonly PluginMethod<PoolName, PluginResponse> ReleasePool =
        new($"{Kind}.ReleasePool", Json.PoolName, Json.PluginResponse, CallTimeout);
    private static readonly PluginMethod<AddressRequest, AddressResponse> RequestAddress =
        new($"{Kind}.RequestAddress", Json.AddressRequest, Json.AddressResponse, CallTimeout);
    private static readonly PluginMethod<AddressRequest, PluginResponse> ReleaseAddress =
        new($"{Kind}.ReleaseAddress", Json.AddressRequest, Json.PluginResponse, CallTimeout);

    /// <summary>Older drivers lack this method, and need nothing special.</summary>
    internal async Task<AddressCapabilities> CapabilitiesAsync()
    {
        try
        {
            return await plugin.CallAsync(GetCapabilities, NoRequest.Value, limit);
        }
        catch (PluginException e) when (e.Fault == PluginFault.Refused)
        {
            return new();
        }
    }

    /// <summary>The name of the set of ranges from which this host's networks get theirs.</summary>
    internal async Task<string> SpaceAsync() => (await plugin.CallAsync(GetSpaces, NoRequest.Value, limit)).LocalDefaultAddressSpace ?? "";

    /// <param name="subnet">Null: the driver chooses a range.</param>
    internal async Task<AllocatedPool> RequestPoolAsync(
        string space, string? subnet, string? range, IReadOnlyDictionary<string, string>? options)
    {
        var response = await plugin.CallAsync(
            RequestPool, new PoolRequest(space, subnet ?? "", range ?? "") { Options = options ?? NoOptions }, limit);
        if (!AddressText.TryReadNetwork(response.Pool, out var prefix) || prefix.BaseAddress.AddressFamily != AddressFamily.InterNetwork)
        {
            throw new PluginException(
                PluginFault.Refused,
                $"{RequestPool.Name}: the driver answered '{response.Pool}', which is not an IPv4 range such as 10.1.2.0/24");
        }

        var gateway = response.Data?.GetValueOrDefault(Gateway);
        return new AllocatedPool(response.PoolId, prefix, string.IsNullOrEmpty(gateway) ? null : Read(RequestPool.Name, gateway));
    }

    internal Task ReleasePoolAsync(string pool) => plugin.CallAsync(ReleasePool, new(pool), limit);

    internal Task<IPAddress> RequestGatewayAsync(string pool, string? wanted) => RequestAddressAsync(pool, wanted, ForGateway);

    /// <param name="wanted">Null: the driver chooses.</param>
    internal async Task<IPAddress> RequestAddressAsync(string pool, string? wanted, IReadOnlyDictionary<string, string>? options = null) =>
        Read(RequestAddress.Name,
            (await plugin.CallAsync(
                RequestAddress, new AddressRequest(pool, wanted ?? "") { Options = options ?? NoOptions }, limit)).Address);

    internal Task ReleaseAddressAsync(string pool, IPAddress address) =>
        plugin.CallAsync(ReleaseAddress, new(pool, address.ToString()), limit);

    /// <exception cref="PluginException">The driver gave an address that is outside of its range.</exception>
    internal static void Check(IPNetwork range, IPAddress address)
    {
        if (!range.Contains(address))
            throw new PluginException(
                PluginFault.Refused, $"{RequestAddress.Name}: the driver answered {address}, which is not in {range}");
    }

    private static IPAddress Read(string method, string? text) =>
        AddressText.TryRead(text?.Split('/')[0], out var address) && address.AddressFamily == AddressFamily.InterNetwork
            ? address
            : throw new PluginException(
                PluginFault.Refused, $"{method}: the driver answered '{text}', which is not an IPv4 address such as 10.1.2.3/24");
}
