using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime.Network;
using Orchestrator.Shim.Ports;

namespace Orchestrator.Tests.Unit.Shim;

public sealed class PortHolderTests
{
    [Fact]
    public async Task A_released_port_is_free_while_a_forked_child_still_has_its_descriptor()
    {
        using var host = new HostSockets(netnsPath: null);
        var socket = await host.BindAsync(PortProtocol.Tcp, IPAddress.Loopback, 0);
        var address = (IPEndPoint)socket.LocalEndPoint!;
        using var descriptor = new SafeFileHandle(socket.Handle, ownsHandle: false);
        using var childsCopy = Fifo.Duplicate(descriptor);
        await using (var holder = new PortHolder(PortProtocol.Tcp, socket, null, host, new(TimeProvider.System, NullLogger.Instance)))
            await holder.FollowAsync(Array.Empty<RelayedPort>().ToLookup(relay => relay.From));

        using var next = await host.BindAsync(PortProtocol.Tcp, address.Address, address.Port);
        Assert.Equal(address, next.LocalEndPoint);
    }
}
