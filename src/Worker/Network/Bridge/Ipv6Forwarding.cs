using System.Collections.Immutable;
using System.Net.Sockets;
using System.Text;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Bridge;

/// <summary>
/// The host's IPv6 forwarding. Only <c>all/forwarding</c> lets packets pass. A link's own switch makes the host a router on that link,
/// which ignores router advertisements and deletes its default route. Writing the first also writes all of the second, so they are put
/// back, and <see cref="RuleSet"/> drops packets between links of others. An operator who writes <c>all/forwarding</c> later is recognised
/// by the links' switches. Used only by the thread that is inside the host's network namespace.
/// </summary>
/// <param name="recordPath">The file that lists the switches which were on before. A reboot removes it.</param>
internal sealed class Ipv6Forwarding(string recordPath)
{
    private const string All = "all";
    private const string Default = "default";
    private const string Forwarding = "forwarding";

    /// <summary>Since Linux 6.17: the link forwards whatever <c>all/forwarding</c> is.</summary>
    private const string Forced = "force_forwarding";

    /// <summary>Whether <see cref="Enable"/> is in force, also from an earlier daemon.</summary>
    internal bool IsEnabled => File.Exists(recordPath);

    /// <summary>Lets the host forward its containers' packets, and returns what the rules have to know about it.</summary>
    /// <param name="named">This instance's bridges whose names the user has chosen.</param>
    internal ForeignLinks Enable(ImmutableArray<string> named, Func<IReadOnlyList<LinkInfo>> links)
    {
        if (!IsEnabled || !IsOn(All))
            AtomicFile.Replace(recordPath, Encoding.UTF8.GetBytes(string.Join('\n', Links().Append(All).Where(IsOn))));
        if (!IsOn(All))
            Switch("1");
        var before = File.ReadAllLines(recordPath);
        return Routes(Default, before) ? ForeignLinks.Routed : new(
            IsRouter: false, [.. Links().Where(link => Routes(link, before) || NetSysctl.Read(Ipv6Bridge.Setting(link, Forced)) == "1")],
            HostForwarding.NamedBridges(named, links()));
    }

    /// <summary>Undoes <see cref="Enable"/>, unless the operator has made the host a router since.</summary>
    internal void Disable()
    {
        if (!IsEnabled)
            return;
        var before = File.ReadAllLines(recordPath);
        if (!before.Contains(All, StringComparer.Ordinal) && !Routes(Default, before))
            Switch("0");
        File.Delete(recordPath);
    }

    /// <summary>A switch that was on while <c>all/forwarding</c> was off let no packet pass, so it does not count.</summary>
    private static bool Routes(string link, string[] before) =>
        IsOn(link) && (before.Contains(All, StringComparer.Ordinal) || !Array.Exists(before, name => name == link || name == Default));

    private static void Switch(string value)
    {
        var links = Links().OrderBy(link => link != Default).ToList();
        var kept = links.SelectMany(link => new[] { Ipv6Bridge.Setting(link, Forwarding), Ipv6Bridge.Setting(link, Forced) })
            .Select(name => (Name: name, Value: NetSysctl.Read(name))).ToList();

        // The kernel deletes the advertised default routes of all links whose accept_ra is not 2.
        var advertised = links.Where(link => link != Default).Select(link => Ipv6Bridge.Setting(link, "accept_ra"))
            .Where(name => NetSysctl.Read(name) == "1").ToList();
        advertised.ForEach(name => NetSysctl.Ensure(name, "2"));
        NetSysctl.Ensure(Ipv6Bridge.Setting(All, Forwarding), value);
        foreach (var (name, former) in kept)
        {
            if (former is not null)
                NetSysctl.Ensure(name, former);
        }

        advertised.ForEach(name => NetSysctl.Ensure(name, "1"));
    }

    private static bool IsOn(string link) => NetSysctl.Read(Ipv6Bridge.Setting(link, Forwarding)) == "1";

    private static IEnumerable<string> Links() =>
        NetSysctl.Links(AddressFamily.InterNetworkV6).Where(link => link != All && !LinkNames.IsVeth(link));
}
