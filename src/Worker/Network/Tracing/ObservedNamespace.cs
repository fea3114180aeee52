using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Network.Firewalls;
using Orchestrator.Worker.Network.Firewalls.Denials;

namespace Orchestrator.Worker.Network.Tracing;

/// <summary>Reads the links, routes, sockets and foreign rules of a network namespace. One thread at a time may use it.</summary>
internal sealed class ObservedNamespace : IDisposable
{
    private readonly NetlinkSocket route = NetlinkSocket.Open(NetlinkFamily.Route);
    private readonly NetlinkSocket netfilter = NetlinkSocket.Open(NetlinkFamily.Netfilter);
    private readonly NetlinkSocket diagnostics = NetlinkSocket.Open(NetlinkFamily.SocketDiagnostics);
    private readonly string? path;

    private ObservedNamespace(string? path) => this.path = path;

    internal HostLinks Links => field ??= HostLinks.Read(route);

    internal Firewall Firewall => field ??= Firewall.Read(netfilter);

    /// <param name="path">A container's namespace; null: that of the calling thread.</param>
    internal static ObservedNamespace Open(string? path) => Inside(path, () => new ObservedNamespace(path));

    /// <summary>Runs the function in a namespace. Sockets that it opens stay there.</summary>
    internal static T Inside<T>(string? path, Func<T> function)
    {
        if (path is null)
            return function();
        using var home = Namespaces.OpenCurrent();
        using var ns = Namespaces.Open(path);
        Namespaces.EnterNetwork(ns);
        try
        {
            return function();
        }
        finally
        {
            Namespaces.EnterNetwork(home);
        }
    }

    internal LinkInfo? Link(string name) => Links.Links.FirstOrDefault(link => link.Name == name);

    internal ProbedRoute? RouteTo(IPAddress address) =>
        RouteLookup.Find(route, address) is { } found && Links.Links.FirstOrDefault(link => link.Index == found.Link) is { } link
            ? new(link.Name, link.Mtu) { Source = found.Source?.ToString(), Gateway = found.Gateway?.ToString() }
            : null;

    internal bool Has(IPAddress address) => RouteTo(address)?.Link == ProbedRoute.Loopback;

    internal IReadOnlyList<BoundSocket> Listeners() => SocketDiagnostics.ReadListening(diagnostics);

    internal bool HasTable(string name) => NftDump.Tables(netfilter).Any(table => table.Name == name);

    /// <summary>The first rule of another program that certainly drops the packet. Matches of IPv6 addresses are not evaluated.</summary>
    internal IEnumerable<ProbeFault> Drops(FirstPacket packet, params NftHook[] hooks)
    {
        var seen = packet.Destination!.AddressFamily == AddressFamily.InterNetwork ? packet : packet with
        {
            Family = AddressFamily.InterNetworkV6, Source = null, Destination = null,
            Protocol = packet.Protocol == NftExpressions.Icmp ? NftExpressions.Icmp6 : packet.Protocol,
        };
        return hooks
            .SelectMany(hook => Firewall.Drops(hook, seen).Where(drop => drop.IsSure).Select(drop => Describe(hook, drop, packet)))
            .Take(1);
    }

    /// <summary>The rule of the host's firewall that closes a published port for the packet, if there is one.</summary>
    internal IEnumerable<ProbeFault> Denials(FirstPacket packet)
    {
        var seen = packet with { Family = packet.Destination!.AddressFamily, InputIndex = Link(packet.Input)?.Index };
        return
            from drop in DenialChain.OfInput(Firewall).Select(chain => chain.Find(seen)).OfType<FirewallDrop>().Take(1)
            let fault = Describe(NftHook.Input, drop, packet)
            select fault with { Fix = FirewallAdvice.Undeny(drop) ?? fault.Fix };
    }

    public void Dispose()
    {
        route.Dispose();
        netfilter.Dispose();
        diagnostics.Dispose();
    }

    private ProbeFault Describe(NftHook hook, FirewallDrop drop, FirstPacket packet)
    {
        var (ip, icmp) = packet.Destination!.AddressFamily == AddressFamily.InterNetwork ? ("ip", "icmp") : ("ip6", "ipv6-icmp");
        var protocol = packet.Protocol switch { NftExpressions.Tcp => "tcp", NftExpressions.Udp => "udp", _ => icmp };
        var (family, table, chain) = (drop.Chain.Family == NftFamily.Inet ? "inet" : ip, drop.Chain.Table, drop.Chain.Name);
        var place = $"{family} {ShellQuoting.Quote(table)} {ShellQuoting.Quote(chain)}";
        var nft = path is null ? "nft" : $"nsenter --net={ShellQuoting.Quote(path)} nft";
        var fix = path is null && hook == NftHook.Input ? FirewallAdvice.Input(Firewall, drop, protocol, packet.Port)
            : drop.Rule is { } handle ? $"{nft} delete rule {place} handle {handle}"
            : $"{nft} insert rule {place} {ip} daddr {packet.Destination} meta l4proto {protocol} accept";
        var what = packet.Port is { } port ? $"{protocol} packets to {new IPEndPoint(packet.Destination, port)}" : $"pings to {packet.Destination}";
        return new(
            TraceHopKind.Firewall,
            $"the firewall {(path is null ? "of the host" : "inside the container")} drops {what}: "
            + $"{(drop.Rule is { } rule ? $"rule {rule}" : "the policy")} of chain {chain} in table {family} {table}",
            fix);
    }
}
