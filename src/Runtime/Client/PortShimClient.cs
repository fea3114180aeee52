using System.Collections.Immutable;
using Orchestrator.Runtime.Network;
using Orchestrator.Runtime.Wire;

namespace Orchestrator.Runtime.Client;

/// <summary>Calls the part of the shim that reserves ports.</summary>
public sealed class PortShimClient(IShimCaller shim)
{
    public async Task<PortHeld> HoldAsync(PortHold hold, CancellationToken stop)
    {
        var reply = await shim.CallAsync(
            PortOperations.ServiceName, "hold", NetworkWireJson.PortHold.Write(hold), stop);
        return NetworkWireJson.PortHeld.Read(reply.Span)
            ?? throw new ShimException($"the shim did not return the ports that it holds for {hold.Owner}");
    }

    public Task ReleaseAsync(string owner, ImmutableArray<HeldPort>? ports, CancellationToken stop)
        => shim.CallAsync(PortOperations.ServiceName, "release",
            NetworkWireJson.PortRelease.Write(new PortRelease(owner, ports)), stop);

    public Task RelayAsync(RelayedPorts relays, CancellationToken stop)
        => shim.CallAsync(
            PortOperations.ServiceName, "relay", NetworkWireJson.RelayedPorts.Write(relays), stop);

    public Task SyncAsync(PortSync sync, CancellationToken stop)
        => shim.CallAsync(
            PortOperations.ServiceName, "sync", NetworkWireJson.PortSync.Write(sync), stop);
}
