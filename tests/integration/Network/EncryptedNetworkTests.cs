using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Overlay;

namespace Orchestrator.Tests.Integration.Network;

/// <summary>Two hosts at the ends of a wire, and an encrypted network with a container on each.</summary>
public sealed partial class EncryptedNetworkTests
{
    private const string Id = "sealed";

    private static readonly IPAddress Asking = IPAddress.Parse("10.9.0.2");
    private static readonly IPAddress Serving = IPAddress.Parse("10.9.0.3");

    [Fact]
    public async Task Packets_leave_the_host_encrypted_or_not_at_all()
    {
        await using var here = await NetworkWorld.CreateAsync();
        var key = await here.Networks.TunnelKeyAsync();
        Assert.SkipWhen(key is null, "needs a kernel with IPsec (ESP): scripts/prove-hosts runs this with Debian's");
        await using var there = await here.OppositeAsync();
        var (client, server) = (await JoinAsync(here, Asking), await JoinAsync(there, Serving));
        await using var web = await Server.StartAsync(server.NetnsPath, 80, "web");

        await MeetAsync(here, NetworkWorld.HostAddress, await there.Networks.TunnelKeyAsync(), Serving);
        await MeetAsync(there, NetworkWorld.OutsideAddress, key, Asking);
        Assert.Equal($"web {Asking}", await Wire.FetchAsync(client.NetnsPath, $"{Serving}", 80));
        var encrypted = Encrypted(here);
        Assert.True(encrypted > 0);

        await here.CrashAsync();
        await here.Networks.RecoverAsync(new HashSet<string> { "c2" }, default);
        Assert.Equal($"web {Asking}", await Wire.FetchAsync(client.NetnsPath, $"{Serving}", 80));
        Assert.True(Encrypted(here) > encrypted);

        await MeetAsync(here, NetworkWorld.HostAddress, key: null, Serving);
        NetworkWorld.In(client.NetnsPath, "sh", "-c", "! busybox nc -w 1 10.9.0.3 80 </dev/null");
        Assert.NotEmpty(NetworkWorld.In(here.HostNs, "ip", "xfrm", "policy"));
        await here.Networks.ApplyTunnelsAsync(new(), default);
        Assert.Equal("", NetworkWorld.In(here.HostNs, "ip", "xfrm", "state") + NetworkWorld.In(here.HostNs, "ip", "xfrm", "policy"));
    }

    private static async Task<Sandbox> JoinAsync(NetworkWorld host, IPAddress address)
    {
        await host.NetworkAsync(Id, "10.9.0.0/24", "10.9.0.1");
        var container = $"c{address.GetAddressBytes()[3]}";
        return await host.Networks.AttachAsync(
            new SandboxRequest
            {
                Id = container, Hostname = container, Endpoints = [new EndpointRequest { NetworkId = Id, Address = address }],
            },
            default);
    }

    /// <summary>Tells the host about the other one, which has the container.</summary>
    /// <param name="key">The other host's public key; null: it cannot encrypt.</param>
    private static Task MeetAsync(NetworkWorld host, IPAddress local, string? key, IPAddress container)
    {
        var peer = local.Equals(NetworkWorld.HostAddress) ? NetworkWorld.OutsideAddress : NetworkWorld.HostAddress;
        return host.Networks.ApplyTunnelsAsync(
            new TunnelTable
            {
                Local = local, Port = 4789, Peers = [peer], Keys = key is null
                    ? []
                    : [new(peer, key)], Networks = [new(Id, 4100) { IsEncrypted = true }],
                Endpoints = [new(Id, container, peer)],
            }, default);
    }

    /// <summary>The bytes that the host has encrypted and decrypted.</summary>
    private static long Encrypted(NetworkWorld host) =>
        Bytes().Matches(NetworkWorld.In(host.HostNs, "ip", "-s", "xfrm", "state"))
            .Sum(m => long.Parse(m.Groups[1].ValueSpan, CultureInfo.InvariantCulture));

    /// <summary>In the part "lifetime current".</summary>
    [GeneratedRegex(@"lifetime current:\s+(\d+)\(bytes\)")]
    private static partial Regex Bytes();
}
