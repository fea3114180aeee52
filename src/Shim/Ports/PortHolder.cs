using System.Net;
using System.Net.Sockets;
using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Shim.Ports;

/// <summary>
/// One reserved port. A port on all addresses has a second socket for IPv6: on [::] if it is open to IPv6 clients, else on [::1].
/// </summary>
internal sealed class PortHolder(PortProtocol protocol, Socket first, Socket? second, HostSockets host, LoopServices services)
    : IAsyncDisposable
{
    private readonly RelayedSocket main = new(first, host, services);
    private readonly bool hasIpv6 = second is not null;
    private RelayedSocket? ipv6 = second is null ? null : new(second, host, services);

    /// <summary>Takes the port's destinations. Without any, [::1] leads to 127.0.0.1.</summary>
    internal async Task FollowAsync(ILookup<HeldPort, RelayedPort> relays)
    {
        main.RelayTo(From(main.Address.Address));
        var open = From(IPAddress.IPv6Any);
        var wanted = open.Length > 0 ? IPAddress.IPv6Any : IPAddress.IPv6Loopback;
        if (hasIpv6 && !wanted.Equals(ipv6?.Address.Address))
        {
            if (ipv6 is not null)
                await ipv6.DisposeAsync();
            ipv6 = null;
            ipv6 = await TryBindAsync(wanted) ?? await TryBindAsync(IPAddress.IPv6Loopback);
        }

        ipv6?.RelayTo(open.Length > 0 ? open : [new(IPAddress.Loopback, main.Address.Port)]);

        IPEndPoint[] From(IPAddress address) =>
            [.. relays[new(protocol, address, main.Address.Port)].Select(relay => new IPEndPoint(relay.Address, relay.Port))];
    }

    public async ValueTask DisposeAsync()
    {
        await main.DisposeAsync();
        if (ipv6 is not null)
            await ipv6.DisposeAsync();
    }

    private async Task<RelayedSocket?> TryBindAsync(IPAddress address)
    {
        try
        {
            return new(await host.BindAsync(protocol, address, main.Address.Port), host, services);
        }
        catch (SocketException error)
        {
            services.Log.PortNotRelayed(main.Address.Port, address, error.Message);
            return null;
        }
    }
}
