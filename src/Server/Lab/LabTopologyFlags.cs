using System.CommandLine;
using Orchestrator.Cli.Commands;

namespace Orchestrator.Server.Lab;

/// <summary>The flags of <c>lab up</c> that describe the network between the hosts.</summary>
internal sealed class LabTopologyFlags
{
    private readonly Option<int?> providers =
        Flags.Integer("--providers", "Number of routed network segments; hosts are assigned round-robin (default 1)");
    private readonly Option<string[]> nat =
        Flags.List("--nat", "Put this host behind NAT that allows only outgoing connections; may be repeated", "HOST");
    private readonly Option<string[]> publicNat = Flags.List(
        "--public-nat",
        "Give this host a public address that is not on any of its interfaces (1:1 NAT, as in clouds); may be repeated", "HOST");
    private readonly Option<string[]> mtu = Flags.List("--mtu", "MTU of a host's link (default 1500); may be repeated", "HOST=BYTES");
    private readonly Option<string[]> pathMtu =
        Flags.List("--path-mtu", "Silently drop a host's packets above this size beyond its own link; may be repeated", "HOST=BYTES");
    private readonly Option<string?> ipv6 =
        Flags.Text("--ipv6", "Give the hosts IPv6 in addition to IPv4 (dual) or instead of it (only)", "dual|only");

    internal Symbol[] All => [providers, nat, publicNat, mtu, pathMtu, ipv6];

    internal LabTopologyRequest Read(Invocation call) => new()
    {
        Providers = call.Get(providers) ?? 1, Nat = call.Get(nat) ?? [], PublicNat = call.Get(publicNat) ?? [],
        Mtu = call.Get(mtu) ?? [], PathMtu = call.Get(pathMtu) ?? [], Ipv6 = call.Get(ipv6),
    };
}
