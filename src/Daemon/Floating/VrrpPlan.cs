using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Floating;

/// <summary>
/// Derives a node's part in the election (VRRP, RFC 9568) from the floating address and its own one. No list of peers is needed, so the
/// election goes on without a quorum, and after DHCP has changed the nodes' addresses.
/// </summary>
internal static class VrrpPlan
{
    private const uint OwnerPriority = 255;

    /// <summary>Whether a keepalived needs version 2. Before 2.2.8, link-time optimisation breaks its checksums of version 3.</summary>
    /// <param name="about">The output of <c>keepalived --version</c>, which has the compiler's flags.</param>
    internal static bool NeedsVersion2(string about) => about.Split(' ') is [_, ['v', .. var number], ..]
        && Version.TryParse(number, out var version) && version < new Version(2, 2, 8)
        && (about.Contains("-flto", StringComparison.Ordinal) || about.Contains("enable-lto", StringComparison.Ordinal));

    /// <summary>
    /// Each floating address has a group or a router id of its own, and none has VRRP's usual group, so other clusters and routers take no
    /// notice. IANA has not assigned 224.0.0.151 to 250, and switches flood that block whatever IGMP says (RFC 4541, section 2.1.2).
    /// </summary>
    internal static IPAddress Group(IPAddress address) => address.AddressFamily == AddressFamily.InterNetwork
        ? new([224, 0, 0, (byte)(151 + (LastBits(address) / 255 % 100))])
        : new([0xff, 0x12, .. address.GetAddressBytes()[2..]]);

    internal static uint RouterId(IPAddress address) => 1 + (LastBits(address) % 255);

    /// <summary>
    /// A standby waits the longer the lower its priority is, so only one takes over. The factor is coprime to 254: the priorities in a /24
    /// differ, and those of neighbouring addresses lie far apart.
    /// </summary>
    internal static uint Priority(IPAddress own) => 1 + (LastBits(own) % 254 * 97 % 254);

    internal static uint LastBits(IPAddress address) => BinaryPrimitives.ReadUInt32BigEndian(address.GetAddressBytes().AsSpan(^4..));

    /// <summary>The text of keepalived.conf(5). A standby takes over three to four intervals after the last advertisement.</summary>
    /// <remarks>
    /// The address has no subnet, so no route has it as its source, and it has the marks that <c>AddressInfo.IsStable</c> reads. Without
    /// <c>nopreempt</c>, a node that returns would take it back and break the open connections. With <c>mcast_src_ip</c>, keepalived
    /// would keep it after the node has lost its own address.
    /// </remarks>
    /// <param name="claims">The node takes the address from any holder, as its owner does.</param>
    internal static string Configure(FloatingSubnet subnet, FloatingAssignment assignment, bool claims = false)
    {
        var (address, own) = (subnet.Address, subnet.Own.Address);

        // Version 2 has no IPv6, and only whole seconds.
        var (version, interval) = assignment.UsesVersion2 && address.AddressFamily == AddressFamily.InterNetwork ? (2, "1") : (3, "0.75");
        var (family, marks) = address.AddressFamily == AddressFamily.InterNetwork
            ? (4, "32 brd 255.255.255.255")
            : (6, "128 preferred_lft 0");
        return FormattableString.Invariant($$"""
            global_defs {
                vrrp_version {{version}}
                vrrp_mcast_group{{family}} {{Group(address)}}
                vrrp_priority -20
                vrrp_no_swap
            }
            vrrp_instance floating {
                interface "{{subnet.Link.Name}}"
                virtual_router_id {{RouterId(address)}}
                priority {{(claims ? OwnerPriority : Priority(own))}}
                {{(claims ? "preempt" : "nopreempt")}}
                advert_int {{interval}}
                higher_prio_send_advert true
                garp_master_delay 1
                garp_lower_prio_delay 1
                garp_master_refresh 10
                virtual_ipaddress {
                    {{address}}/{{marks}} noprefixroute
                }
            }

            """);
    }

    /// <summary>The floating address in a text of <see cref="Configure"/>.</summary>
    internal static IPAddress ReadAddress(string configuration) =>
        IPAddress.Parse(configuration.Split("virtual_ipaddress {")[1].Split('/')[0].Trim());
}
