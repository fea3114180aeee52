using System.Net;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.WireGuard;

namespace Orchestrator.Tests.Unit.Worker.Network.WireGuard;

public sealed class DriverFormatTests
{
    // RFC 7748, section 6.1
    private const string PrivateKey = "77076d0a7318a57d3c16c17251b26645df4c2f87ebc0992ab177fba51db92c2a";
    private const string PublicKey = "8520f0098930a754748b7ddcb43ef75a0dbf3a0d26381af4eba4a98eaa9b4e6a";

    [Fact]
    public void The_public_key_is_that_of_the_standard() =>
        Assert.Equal(PublicKey, Convert.ToHexStringLower(X25519.DerivePublicKey(Convert.FromHexString(PrivateKey))));

    [Theory]
    [InlineData("192.0.2.1:51820")]
    [InlineData("[2001:db8::1]:51821")]
    public void Both_formats_read_what_they_write_also_for_a_relay_of_thousands(string endpoint)
    {
        var peer = new WireGuardPeer(Base64(PublicKey), [.. Enumerable.Range(1, 3000).Select(n => new IPAddress(n))])
        {
            Endpoint = IPEndPoint.Parse(endpoint), KeepaliveSeconds = 20,
        };
        var change = new WireGuardChange([peer], []) { PrivateKey = Base64(PrivateKey), Port = 51820 };
        var batch = new NetlinkBatch();
        WireGuardMessages.Change(batch, family: 30, "link", change);
        var parts = new List<WireGuardDevice>();
        var messages = new NetlinkReader(batch.Bytes);
        while (messages.NextMessage(out var message))
            parts.Add(WireGuardMessages.Parse(message)!);

        WireGuardDevice[] devices =
            [WireGuardMessages.Join(parts), ControlProtocol.Parse([.. ControlProtocol.Set(change).Split('\n'), "errno=0"])];
        Assert.All(devices, device =>
        {
            Assert.Equal((Base64(PrivateKey), 51820), (device.PrivateKey!, device.Port));
            var read = Assert.Single(device.Peers);
            Assert.Equal(peer.Addresses.ToList(), read.Addresses.ToList());
            Assert.Equal(peer, read with { Addresses = peer.Addresses });
            Assert.DoesNotContain(Base64(PrivateKey), $"{device}{change}", StringComparison.Ordinal);
        });
    }

    [Theory]
    [InlineData("errno=-98")]
    [InlineData("listen_port=51820")]
    [InlineData("public_key=zz", "errno=0")]
    [InlineData("listen_port=many", "errno=0")]
    public void A_response_that_is_an_error_incomplete_or_damaged_fails(params string[] lines) =>
        Assert.ThrowsAny<IOException>(() => ControlProtocol.Parse(lines));

    private static string Base64(string hex) => Convert.ToBase64String(Convert.FromHexString(hex));
}
