using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Text;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;

namespace Orchestrator.Worker.Network.WireGuard;

/// <summary>The text protocol on the control socket of a WireGuard in user space (wireguard.com/xplatform). Its keys are in hex.</summary>
internal static class ControlProtocol
{
    internal const string Get = "get=1\n\n";

    internal static string Set(WireGuardChange change)
    {
        var text = new StringBuilder("set=1\n");
        if (change.PrivateKey is { } own)
            Line("private_key", Hex(own));
        if (change.Port is { } port)
            Line("listen_port", port.ToString(CultureInfo.InvariantCulture));
        foreach (var key in change.Removed)
        {
            Line("public_key", Hex(key));
            Line("remove", "true");
        }

        foreach (var peer in change.Set)
        {
            Line("public_key", Hex(peer.PublicKey));
            if (peer.Endpoint is { } endpoint)
                Line("endpoint", endpoint.ToString());
            Line("persistent_keepalive_interval", peer.KeepaliveSeconds.ToString(CultureInfo.InvariantCulture));
            if (peer.ReplacesAddresses)
                Line("replace_allowed_ips", "true");
            foreach (var address in peer.Addresses)
                Line("allowed_ip", $"{address}/32");
        }

        return text.Append('\n').ToString();

        void Line(string name, string value) => text.Append(name).Append('=').Append(value).Append('\n');
    }

    /// <summary>Reads the lines of a response. That to a change has no values.</summary>
    /// <exception cref="IOException">The response reports an error, or is incomplete.</exception>
    internal static WireGuardDevice Parse(IEnumerable<string> lines)
    {
        var (device, peers) = (new WireGuardDevice(PrivateKey: null, Port: 0, []), new List<WireGuardPeer>());
        foreach (var parts in lines.Select(line => line.Split('=', 2)))
        {
            switch (parts)
            {
                case ["errno", "0"]:
                    return device with { Peers = peers.ToImmutableArray() };
                case ["errno", var errno]:
                    throw new LinuxException("wireguard-go refuses the request", Number(errno.TrimStart('-')));
                case ["private_key", var key]:
                    device = device with { PrivateKey = Base64(key) };
                    break;
                case ["listen_port", var port]:
                    device = device with { Port = Number(port) };
                    break;
                case ["public_key", var key]:
                    peers.Add(new(Base64(key), []));
                    break;
                case [var name, var value] when peers.Count > 0:
                    peers[^1] = With(peers[^1], name, value);
                    break;
            }
        }

        throw new IOException("wireguard-go has closed its control socket");
    }

    private static WireGuardPeer With(WireGuardPeer peer, string name, string value) => name switch
    {
        "endpoint" when IPEndPoint.TryParse(value, out var endpoint) => peer with { Endpoint = endpoint },
        "persistent_keepalive_interval" => peer with { KeepaliveSeconds = Number(value) },
        "last_handshake_time_sec" => peer with { HasHandshake = value != "0" },
        "allowed_ip" when IPNetwork.TryParse(value, out var range) => peer with { Addresses = peer.Addresses.Add(range.BaseAddress) },
        _ => peer,
    };

    private static int Number(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        ? number
        : throw new IOException("wireguard-go has sent a number that cannot be read");

    private static string Hex(string key) => Convert.ToHexStringLower(Convert.FromBase64String(key));

    private static string Base64(string key) => key.Length == 2 * X25519.KeyLength && key.All(char.IsAsciiHexDigit)
        ? Convert.ToBase64String(Convert.FromHexString(key))
        : throw new IOException("wireguard-go has sent a key that cannot be read");
}
