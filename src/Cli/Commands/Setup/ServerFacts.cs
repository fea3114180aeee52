using System.Globalization;
using System.Net;
using Orchestrator.Cli.Commands.Setup.Firewalls;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Setup;

/// <summary>An address on one of a server's interfaces.</summary>
/// <param name="Mac">Null on the link of a tunnel.</param>
internal sealed record LinkAddress(IPAddress Address, string Link, string? Mac);

/// <summary>The facts that <c>survey.sh</c> collected on a server.</summary>
internal sealed record ServerFacts
{
    private const int DefaultSshPort = 22;

    /// <summary>The addresses of nodes inside orch's own tunnels.</summary>
    private static readonly IPNetwork Reserved = IPNetwork.Parse("240.0.0.0/4");

    internal required string Hostname { get; init; }

    /// <summary>Differs between machines, also between those that were cloned with one machine id.</summary>
    internal required string BootId { get; init; }

    internal required DateTimeOffset Time { get; init; }

    /// <summary>Without the addresses of bridges for containers and guests.</summary>
    internal IReadOnlyList<LinkAddress> Addresses { get; init; } = [];

    /// <summary>The link of the default route.</summary>
    internal string? Uplink { get; init; }

    /// <summary>The server's end of the ssh connection.</summary>
    internal IPAddress? LoginAddress { get; init; }

    /// <summary>The client's end of the ssh connection.</summary>
    internal IPAddress? ClientAddress { get; init; }

    internal int SshPort { get; init; } = DefaultSshPort;

    /// <summary>The public Ed25519 key of the ssh server.</summary>
    internal string? HostKey { get; init; }

    /// <summary>The group that the user lacks to use the daemon's socket without sudo.</summary>
    internal string? MissingGroup { get; init; }

    /// <summary>The default data root has the identity of a node.</summary>
    internal bool HasMembership { get; init; }

    internal bool IsInDockerSwarm { get; init; }

    /// <summary>The ports on which programs listen.</summary>
    internal IReadOnlyList<int> TcpPorts { get; init; } = [];

    /// <inheritdoc cref="TcpPorts"/>
    internal IReadOnlyList<int> UdpPorts { get; init; } = [];

    /// <summary>The firewalls that are active.</summary>
    internal IReadOnlyList<IHostFirewall> Firewalls { get; init; } = [];

    /// <summary>The rules that ufw has or would have, also if it is off or not installed.</summary>
    internal UfwRules Ufw { get; init; } = new([]);

    /// <summary>It has git, and root has an ssh key.</summary>
    internal bool HasDeployKey { get; init; }

    internal LinkAddress? Find(IPAddress? address) => Addresses.FirstOrDefault(own => own.Address.Equals(address));

    /// <summary>Containers on one machine share the boot id, and so do guests that were resumed from one snapshot.</summary>
    internal bool IsSameMachine(ServerFacts other) =>
        BootId == other.BootId && Hostname == other.Hostname && Addresses.SequenceEqual(other.Addresses);

    /// <exception cref="FormatException">The text is not the output of the script.</exception>
    internal static ServerFacts Parse(string text)
    {
        var lines = Nodes.Hosts.RemoteHostFacts.ReadLines(text);
        var login = (lines["login"].FirstOrDefault() ?? "").Split(' ');
        var ufw = new UfwRules([.. lines["ufw"]]);
        List<IHostFirewall> firewalls = [];
        if (lines["firewall"].Contains("ufw"))
            firewalls.Add(ufw);
        if (lines["firewall"].Contains("firewalld") && lines["defaultzone"].FirstOrDefault() is { } zone)
            firewalls.Add(new FirewalldRules(zone, lines["runtime"], lines["permanent"]));
        return new()
        {
            Hostname = Needed("hostname"),
            BootId = Needed("boot"),
            Time = DateTimeOffset.FromUnixTimeSeconds(Number("time", Needed("time"), uint.MaxValue)),
            Addresses = [.. lines["address"].Select(ParseAddress).OfType<LinkAddress>()],
            Uplink = lines["uplink"].FirstOrDefault(),
            LoginAddress = login.Length == 4 && AddressText.TryRead(login[2], out var address) ? address : null,
            ClientAddress = login.Length == 4 && AddressText.TryRead(login[0], out var client) ? client : null,
            SshPort = login.Length == 4 ? (int)Number("login", login[3], IPEndPoint.MaxPort) : DefaultSshPort,
            HostKey = lines["key"].FirstOrDefault(),
            MissingGroup = lines["group"].FirstOrDefault(),
            HasMembership = lines.Contains("member"),
            IsInDockerSwarm = lines.Contains("dockerswarm"),
            TcpPorts = Ports("tcp"),
            UdpPorts = Ports("udp"),
            Firewalls = firewalls,
            Ufw = ufw,
            HasDeployKey = lines.Contains("deploykey"),
        };

        List<int> Ports(string key) =>
            [.. lines[key].Select(port => (int)Number(key, port, IPEndPoint.MaxPort, NumberStyles.HexNumber))];

        string Needed(string key) => lines[key].FirstOrDefault() ?? throw new FormatException($"the host did not report its '{key}'");
    }

    private static uint Number(string key, string text, uint max, NumberStyles style = NumberStyles.None) =>
        uint.TryParse(text, style, CultureInfo.InvariantCulture, out var number) && number <= max
            ? number
            : throw new FormatException($"the host's '{key}' is not a number up to {max}");

    private static LinkAddress? ParseAddress(string line) =>
        line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [var text, var link, .. var mac]
        && AddressText.TryRead(text, out var address) && !Reserved.Contains(address)
            ? new(address, link, mac.FirstOrDefault())
            : null;
}
