using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Runtime.Network;
using Orchestrator.Runtime.Wire;

namespace Orchestrator.Runtime.Client;

/// <summary>Calls the DNS resolvers in the shim.</summary>
public sealed class DnsShimClient(IShimCaller shim)
{
    /// <summary>Returns the port listened on.</summary>
    public async Task<int> ListenAsync(DnsListen listen, CancellationToken stop)
    {
        var reply = await shim.CallAsync(
            DnsOperations.ServiceName, "listen", NetworkWireJson.DnsListen.Write(listen), stop);
        return NetworkWireJson.DnsListening.Read(reply.Span)?.Port
            ?? throw new ShimException($"the shim returned no port for the DNS resolver of container {listen.SandboxId}");
    }

    /// <summary>Changes the networks of a running resolver.</summary>
    public Task ChangeAsync(DnsListen listen, CancellationToken stop)
        => shim.CallAsync(
            DnsOperations.ServiceName, "change", NetworkWireJson.DnsListen.Write(listen), stop);

    public Task SetTableAsync(DnsTable table, CancellationToken stop)
        => shim.CallAsync(
            DnsOperations.ServiceName, "table", NetworkWireJson.DnsTable.Write(Split(table)), stop);

    /// <summary>Returns false if the shim needs the whole table, because it has another one.</summary>
    public async Task<bool> TryChangeTableAsync(DnsChanges changes, CancellationToken stop)
    {
        var request = NetworkWireJson.DnsChanges.Write(changes with { Networks = Split(changes.Networks) });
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

    public Task ForgetAsync(string sandboxId, CancellationToken stop)
        => shim.CallAsync(DnsOperations.ServiceName, "forget",
            NetworkWireJson.DnsForget.Write(new DnsForget(sandboxId)), stop);

    public Task SyncAsync(DnsSync sync, CancellationToken stop)
        => shim.CallAsync(
            DnsOperations.ServiceName, "sync",
            NetworkWireJson.DnsSync.Write(sync with { Table = Split(sync.Table) }), stop);

    /// <summary>Moves the IPv6 addresses to <see cref="DnsName.Addresses6"/>.</summary>
    public static DnsTable Split(DnsTable table) => table with { Networks = Split(table.Networks) };

    private static ImmutableArray<DnsNetwork> Split(ImmutableArray<DnsNetwork> networks) => [.. networks.Select(network =>
        network.Names.Any(name => name.Addresses.Any(IsIpv6)) ? network with { Names = [.. network.Names.Select(Split)] } : network)];

    private static DnsName Split(DnsName name) =>
        new(name.Name, name.Addresses.RemoveAll(IsIpv6)) { Addresses6 = [.. name.Addresses.Where(IsIpv6)] };

    private static bool IsIpv6(IPAddress address) => address.AddressFamily == AddressFamily.InterNetworkV6;
}
