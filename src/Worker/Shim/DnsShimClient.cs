using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Orchestrator.Runtime.Network;
using Orchestrator.Runtime.Wire;

namespace Orchestrator.Worker.Shim;

/// <summary>Calls the DNS resolvers in the shim.</summary>
internal sealed class DnsShimClient(IShimCaller shim)
{
    /// <summary>Returns the port listened on.</summary>
    internal async Task<int> ListenAsync(DnsListen listen, CancellationToken stop)
    {
        var reply = await shim.CallAsync(
            DnsOperations.ServiceName, "listen", JsonSerializer.SerializeToUtf8Bytes(listen, NetworkWireJson.Default.DnsListen), stop);
        return JsonSerializer.Deserialize(reply.Span, NetworkWireJson.Default.DnsListening)?.Port
            ?? throw new ShimException($"the shim returned no port for the DNS resolver of container {listen.SandboxId}");
    }

    /// <summary>Changes the networks of a running resolver.</summary>
    internal Task ChangeAsync(DnsListen listen, CancellationToken stop)
        => shim.CallAsync(
            DnsOperations.ServiceName, "change", JsonSerializer.SerializeToUtf8Bytes(listen, NetworkWireJson.Default.DnsListen), stop);

    internal Task SetTableAsync(DnsTable table, CancellationToken stop)
        => shim.CallAsync(
            DnsOperations.ServiceName, "table", JsonSerializer.SerializeToUtf8Bytes(Split(table), NetworkWireJson.Default.DnsTable), stop);

    /// <summary>Returns false if the shim needs the whole table: it has another one, or is of an earlier release.</summary>
    internal async Task<bool> TryChangeTableAsync(DnsChanges changes, CancellationToken stop)
    {
        var request = JsonSerializer.SerializeToUtf8Bytes(
            changes with { Networks = Split(changes.Networks) }, NetworkWireJson.Default.DnsChanges);
        try
        {
            await shim.CallAsync(DnsOperations.ServiceName, "changes", request, stop);
            return true;
        }
        catch (ShimException refused) when (!refused.Lost)
        {
            return false;
        }
    }

    internal Task ForgetAsync(string sandboxId, CancellationToken stop)
        => shim.CallAsync(DnsOperations.ServiceName, "forget",
            JsonSerializer.SerializeToUtf8Bytes(new DnsForget(sandboxId), NetworkWireJson.Default.DnsForget), stop);

    internal Task SyncAsync(DnsSync sync, CancellationToken stop)
        => shim.CallAsync(
            DnsOperations.ServiceName, "sync",
            JsonSerializer.SerializeToUtf8Bytes(sync with { Table = Split(sync.Table) }, NetworkWireJson.Default.DnsSync), stop);

    /// <summary>Moves the IPv6 addresses to <see cref="DnsName.Addresses6"/>.</summary>
    internal static DnsTable Split(DnsTable table) => table with { Networks = Split(table.Networks) };

    private static ImmutableArray<DnsNetwork> Split(ImmutableArray<DnsNetwork> networks) => [.. networks.Select(network =>
        network.Names.Any(name => name.Addresses.Any(IsIpv6)) ? network with { Names = [.. network.Names.Select(Split)] } : network)];

    private static DnsName Split(DnsName name) =>
        new(name.Name, name.Addresses.RemoveAll(IsIpv6)) { Addresses6 = [.. name.Addresses.Where(IsIpv6)] };

    private static bool IsIpv6(IPAddress address) => address.AddressFamily == AddressFamily.InterNetworkV6;
}
