using System.Collections.Immutable;
using System.Text.Json;
using Orchestrator.Runtime.Network;
using Orchestrator.Runtime.Wire;

namespace Orchestrator.Worker.Shim;

/// <summary>Calls the part of the shim that reserves ports.</summary>
internal sealed class PortShimClient(IShimCaller shim)
{
    internal async Task<PortHeld> HoldAsync(PortHold hold, CancellationToken stop)
    {
        var reply = await shim.CallAsync(
            PortOperations.ServiceName, "hold", JsonSerializer.SerializeToUtf8Bytes(hold, NetworkWireJson.Default.PortHold), stop);
        return JsonSerializer.Deserialize(reply.Span, NetworkWireJson.Default.PortHeld)
            ?? throw new ShimException($"the shim did not return the ports that it holds for {hold.Owner}");
    }

    internal Task ReleaseAsync(string owner, ImmutableArray<HeldPort>? ports, CancellationToken stop)
        => shim.CallAsync(PortOperations.ServiceName, "release",
            JsonSerializer.SerializeToUtf8Bytes(new PortRelease(owner, ports), NetworkWireJson.Default.PortRelease), stop);

    internal Task RelayAsync(RelayedPorts relays, CancellationToken stop)
        => shim.CallAsync(
            PortOperations.ServiceName, "relay", JsonSerializer.SerializeToUtf8Bytes(relays, NetworkWireJson.Default.RelayedPorts), stop);

    internal Task SyncAsync(PortSync sync, CancellationToken stop)
        => shim.CallAsync(
            PortOperations.ServiceName, "sync", JsonSerializer.SerializeToUtf8Bytes(sync, NetworkWireJson.Default.PortSync), stop);
}
