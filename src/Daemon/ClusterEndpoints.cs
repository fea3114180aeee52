using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Daemon;

/// <summary>The addresses of a node's cluster port.</summary>
/// <param name="Listen">The address on which the port listens.</param>
/// <param name="Address">The host's address for other nodes.</param>
/// <param name="Advertised">The port's address for other nodes, <c>host:port</c>.</param>
internal sealed record ClusterEndpoints(IPEndPoint Listen, string Address, string Advertised)
{
    /// <summary>The address of this host's tunnels to other hosts; empty: <see cref="Address"/>.</summary>
    internal string DataPath { get; init; } = "";

    /// <summary>Whether the operator has chosen <see cref="Address"/>.</summary>
    internal bool IsNamed { get; init; }

    internal const int DefaultPort = 2377;
    internal const string DefaultListen = "0.0.0.0:2377";
    internal const string DefaultAdvertiseKey = "swarm-default-advertise-addr";

    /// <summary>It is not among the host's addresses, because it is never the default.</summary>
    private const string LoopbackLink = "lo";

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Returns the request's <c>--advertise-addr</c>, or else the daemon's setting.</summary>
    /// <exception cref="ApiException">The setting is needed, and names neither an address nor an interface with one.</exception>
    internal static string ChooseAdvertised(
        string? requested, string configured, IReadOnlyList<(string Interface, IPAddress Address)> addresses)
    {
        if (requested is { Length: > 0 } || configured.Length == 0)
            return requested ?? "";
        var problems = new List<Problem>();
        return Resolve(DefaultAdvertiseKey, configured, DefaultPort, addresses, problems) is null
            ? throw new ApiException(400, $"the daemon's setting {problems[0]}: change it, or use --advertise-addr", problems)
            : configured;
    }

    /// <summary>
    /// Reads <c>--listen-addr</c> and <c>--advertise-addr</c>. Each is an address or an interface, with or without a port.
    /// </summary>
    /// <param name="listen">Null or empty: all addresses, port 2377.</param>
    /// <param name="advertise">Null or empty: the listen address if it is a single address, otherwise <paramref name="usual"/>.</param>
    /// <param name="addresses">This host's addresses by interface.</param>
    /// <param name="usual">The default address to advertise; null: the host's first address.</param>
    internal static ClusterEndpoints? Read(
        string? listen, string? advertise, IReadOnlyList<(string Interface, IPAddress Address)> addresses, IPAddress? usual,
        List<Problem> problems)
    {
        var bound = Resolve("ListenAddr", listen is null or "" ? DefaultListen : listen, DefaultPort, addresses, problems);
        if (bound is null)
        {
            if (advertise is { Length: > 0 })
                _ = Resolve("AdvertiseAddr", advertise, DefaultPort, addresses, problems); // so that the caller gets both problems at once
            return null;
        }

        var fallback = !bound.Address.Equals(IPAddress.Any) && !bound.Address.Equals(IPAddress.IPv6Any) ? bound.Address
            : Stable(usual, addresses) ?? (addresses.Count > 0 ? addresses[0].Address : IPAddress.Loopback);
        var advertised = advertise is null or ""
            ? new IPEndPoint(fallback, bound.Port)
            : Resolve("AdvertiseAddr", advertise, bound.Port, addresses, problems);
        if (advertised is null)
            return null;
        if (advertised.Address.Equals(IPAddress.Any) || advertised.Address.Equals(IPAddress.IPv6Any))
        {
            problems.Add(new("AdvertiseAddr",
                $"the advertise address must be a non-zero IP address or an interface: '{advertise}' means all, but other nodes need one"));
            return null;
        }

        // Clients send 0.0.0.0 for "all addresses". A socket on :: accepts both families.
        if (bound.Address.Equals(IPAddress.Any) && advertised.AddressFamily == AddressFamily.InterNetworkV6)
            bound = new(IPAddress.IPv6Any, bound.Port);
        return new(bound, advertised.Address.ToString(), advertised.ToString()) { IsNamed = !string.IsNullOrEmpty(advertise) };
    }

    /// <summary>Reads <c>--data-path-addr</c>, an address or an interface of this host. Empty if the flag is not set.</summary>
    internal static string ReadDataPath(
        string? text, IReadOnlyList<(string Interface, IPAddress Address)> addresses, List<Problem> problems)
    {
        if (text is null or "")
            return "";
        var named = AddressText.TryRead(text, out var read) ? read : null;
        if (addresses.FirstOrDefault(a => a.Interface == text || a.Address.Equals(named)) is { Address: { } address })
            return address.ToString();
        problems.Add(new("DataPathAddr",
            $"'{text}' is neither an address nor an interface of this host: the data path address must be a non-zero IP address without a port"));
        return "";
    }

    /// <summary>
    /// Parses a stored <c>address:port</c>; null if it is not valid. A host name is looked up when the connection is opened.
    /// </summary>
    internal static EndPoint? Parse(string text)
    {
        if (AddressText.TryReadEndPoint(text, out var endpoint))
            return endpoint.Port == 0 ? new IPEndPoint(endpoint.Address, DefaultPort) : endpoint;
        var (host, port) = Split(text);
        if (host.Length == 0 || AddressText.IsNumber(host) || host.Any(c => !char.IsAsciiLetterOrDigit(c) && c is not ('.' or '-' or '_')))
            return null;
#pragma warning disable RS0030 // RpcConnects.Tcp passes the name to the dialer
        return port is null ? new DnsEndPoint(host, DefaultPort)
            : ushort.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number > 0 ? new DnsEndPoint(
                host, number)
            : null;
#pragma warning restore RS0030
    }

    /// <summary>The address that this host uses to reach another one; null if there is no route.</summary>
    internal static IPAddress? SourceAddressFor(EndPoint remote)
    {
        try
        {
            using var probe = new Socket(SocketType.Dgram, ProtocolType.Udp);
            probe.Connect(remote); // sends nothing, only selects a route
            return probe.LocalEndPoint is IPEndPoint { Address: { } address }
                ? address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address
                : null;
        }
        catch (SocketException)
        {
            return null; // the join itself will report it
        }
    }

    /// <summary>For a name, only a connection shows which of its addresses works, and so which family the source has.</summary>
    internal static async Task<IPAddress?> FindSourceAddressAsync(EndPoint remote, TimeProvider time, CancellationToken stop)
    {
        if (remote is not DnsEndPoint)
            return SourceAddressFor(remote);
        using var deadline = new Deadline(ConnectTimeout, time, stop);
        try
        {
            using var socket = await TcpDialer.ConnectAsync(remote, deadline.Token);
            return ((IPEndPoint)socket.LocalEndPoint!).Address;
        }
        catch (Exception failure) when (failure is SocketException || deadline.HasPassed)
        {
            return SourceAddressFor(remote); // the call that follows reports the failure
        }
    }

    /// <summary>The kernel prefers a temporary IPv6 address as a source. The stable address in that subnet takes its place.</summary>
    private static IPAddress? Stable(IPAddress? source, IReadOnlyList<(string Interface, IPAddress Address)> addresses) =>
        source?.AddressFamily != AddressFamily.InterNetworkV6 || addresses.Any(a => a.Address.Equals(source)) ? source
        : addresses.Select(a => a.Address).FirstOrDefault(IpSubnet.Around(InetAddress.From(source), 64).ToIPNetwork().Contains) ?? source;

    private static IPEndPoint? Resolve(
        string where, string text, int defaultPort, IReadOnlyList<(string Interface, IPAddress Address)> addresses, List<Problem> problems)
    {
        // A port alone means all addresses.
        var isPort = text.All(char.IsAsciiDigit);
        var endpointText = isPort
            ? "0.0.0.0:" + text
            : text.StartsWith(':') && !text.StartsWith("::", StringComparison.Ordinal) ? "0.0.0.0" + text : text;
        if (AddressText.TryReadEndPoint(endpointText, out var endpoint))
            return endpoint.Port == 0 ? new(endpoint.Address, defaultPort) : endpoint;
        var (host, port) = Split(endpointText);
        var number = (ushort)defaultPort;
        if (port is not null && (!ushort.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out number) || number == 0))
        {
            problems.Add(new(where, $"'{text}': '{port}' is not a valid port"));
            return null;
        }

        if (addresses.FirstOrDefault(a => a.Interface == host) is { Address: { } ofInterface })
            return new(ofInterface, number);
        if (host == LoopbackLink)
            return new(IPAddress.Loopback, number);
        problems.Add(new(where, $"'{text}' is neither an address nor an interface of this host with an address"));
        return null;
    }

    private static (string Host, string? Port) Split(string text) =>
        text.LastIndexOf(':') is var colon and >= 0 ? (text[..colon], text[(colon + 1)..]) : (text, null);
}
