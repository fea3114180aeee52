using System.Net;
using System.Text.Json.Nodes;
using Orchestrator.Runtime.Plugins;
using Json = Orchestrator.Worker.Network.Drivers.NetworkMessagesJson;

namespace Orchestrator.Worker.Network.Drivers;

/// <summary>The client of a network plugin, in Docker's protocol. All methods throw <see cref="PluginException"/>.</summary>
/// <param name="limit">
/// Each method is called once, and the response has to come within this time; null: the protocol's own timeouts, with retries.
/// </param>
internal sealed class NetworkPluginClient(Plugin plugin, TimeSpan? limit = null)
{
    internal const string Kind = "NetworkDriver";

    private const string Local = "local";
    private const string Global = "global";
    private const int Node = 1;
    private static readonly TimeSpan CallTimeout = TimeSpan.FromMinutes(1);

    private static readonly PluginMethod<NoRequest, DriverCapabilities> GetCapabilities =
        new($"{Kind}.GetCapabilities", Json.NoRequest, Json.DriverCapabilities, CallTimeout);
    private static readonly PluginMethod<DriverNetwork, PluginResponse> CreateNetwork =
        new($"{Kind}.CreateNetwork", Json.DriverNetwork, Json.PluginResponse, CallTimeout);
    private static readonly PluginMethod<DriverNetworkName, PluginResponse> DeleteNetwork =
        new($"{Kind}.DeleteNetwork", Json.DriverNetworkName, Json.PluginResponse, CallTimeout);
    private static readonly PluginMethod<DriverEndpoint, DriverEndpointResponse> CreateEndpoint =
        new($"{Kind}.CreateEndpoint", Json.DriverEndpoint, Json.DriverEndpointResponse, CallTimeout);
    private static readonly PluginMethod<DriverEndpointName, PluginResponse> DeleteEndpoint =
        new($"{Kind}.DeleteEndpoint", Json.DriverEndpointName, Json.PluginResponse, CallTimeout);
    private static readonly PluginMethod<DriverEndpoint, DriverJoinResponse> Join =
        new($"{Kind}.Join", Json.DriverEndpoint, Json.DriverJoinResponse, CallTimeout);
    private static readonly PluginMethod<DriverEndpointName, PluginResponse> Leave =
        new($"{Kind}.Leave", Json.DriverEndpointName, Json.PluginResponse, CallTimeout);
    private static readonly PluginMethod<DriverEndpoint, PluginResponse> Program =
        new($"{Kind}.ProgramExternalConnectivity", Json.DriverEndpoint, Json.PluginResponse, CallTimeout);
    private static readonly PluginMethod<DriverEndpointName, PluginResponse> Revoke =
        new($"{Kind}.RevokeExternalConnectivity", Json.DriverEndpointName, Json.PluginResponse, CallTimeout);
    private static readonly PluginMethod<DriverEndpointName, DriverEndpointFacts> Facts =
        new($"{Kind}.EndpointOperInfo", Json.DriverEndpointName, Json.DriverEndpointFacts, CallTimeout);
    private static readonly PluginMethod<DriverNotice, PluginResponse> DiscoverNew =
        new($"{Kind}.DiscoverNew", Json.DriverNotice, Json.PluginResponse, CallTimeout);
    private static readonly PluginMethod<DriverNotice, PluginResponse> DiscoverDelete =
        new($"{Kind}.DiscoverDelete", Json.DriverNotice, Json.PluginResponse, CallTimeout);

    /// <summary>Whether the driver's networks belong to one host. Others would need a store that all hosts share.</summary>
    internal async Task<bool> IsLocalAsync() =>
        string.Equals((await plugin.CallAsync(GetCapabilities, NoRequest.Value, limit)).Scope, Local, StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether the driver connects containers of several hosts, and so wants to know the others.</summary>
    internal async Task<bool> SpansHostsAsync()
    {
        var capabilities = await plugin.CallAsync(GetCapabilities, NoRequest.Value, limit);
        return string.Equals(
            string.IsNullOrEmpty(capabilities.ConnectivityScope)
                ? capabilities.Scope
                : capabilities.ConnectivityScope, Global, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Informs the driver about a node that has come to the cluster.</summary>
    internal Task NotifyNodeJoinedAsync(IPAddress node, bool isSelf) =>
        plugin.CallAsync(DiscoverNew, new(Node, new(node.ToString(), isSelf)), limit);

    /// <summary>Informs the driver about another node that has left the cluster.</summary>
    internal Task NotifyNodeLeftAsync(IPAddress node) => plugin.CallAsync(DiscoverDelete, new(Node, new(node.ToString(), false)), limit);

    internal Task CreateAsync(DriverNetwork network) => plugin.CallAsync(CreateNetwork, network, limit);

    internal Task DeleteAsync(string network) => plugin.CallAsync(DeleteNetwork, new(network), limit);

    /// <summary>Returns the addresses that the driver has chosen itself, if any.</summary>
    internal async Task<DriverInterface> CreateEndpointAsync(string network, string endpoint, DriverInterface wanted, JsonObject options) =>
        (await plugin.CallAsync(CreateEndpoint, new DriverEndpoint(network, endpoint, options) { Interface = wanted }, limit)).Interface
            ?? new();

    internal Task DeleteEndpointAsync(string network, string endpoint) => plugin.CallAsync(DeleteEndpoint, new(network, endpoint), limit);

    /// <param name="sandbox">The path of the container's network namespace.</param>
    internal Task<DriverJoinResponse> JoinAsync(string network, string endpoint, string sandbox, JsonObject options) =>
        plugin.CallAsync(Join, new DriverEndpoint(network, endpoint, options) { SandboxKey = sandbox }, limit);

    internal Task LeaveAsync(string network, string endpoint) => plugin.CallAsync(Leave, new(network, endpoint), limit);

    /// <summary>
    /// Informs the driver that this endpoint has the container's default route, so it has to publish the ports. False: the driver does not
    /// publish ports.
    /// </summary>
    internal Task<bool> PublishAsync(string network, string endpoint, JsonObject options) =>
        KnowsAsync(() => plugin.CallAsync(Program, new(network, endpoint, options), limit));

    /// <summary>Ends what <see cref="PublishAsync"/> began. False: the driver does not publish ports.</summary>
    internal Task<bool> UnpublishAsync(string network, string endpoint) =>
        KnowsAsync(() => plugin.CallAsync(Revoke, new(network, endpoint), limit));

    /// <summary>Returns facts about an endpoint under Docker's names, such as its published ports; null: the driver has none.</summary>
    internal async Task<JsonObject?> FactsAsync(string network, string endpoint)
    {
        JsonObject? facts = null;
        await KnowsAsync(async () => facts = (await plugin.CallAsync(Facts, new(network, endpoint), limit)).Value);
        return facts;
    }

    private static async Task<bool> KnowsAsync(Func<Task> call)
    {
        try
        {
            await call();
            return true;
        }
        catch (PluginException e) when (e.IsUnknownMethod)
        {
            return false;
        }
    }
}
