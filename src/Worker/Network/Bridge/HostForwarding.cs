using System.Collections.Immutable;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Bridge;

/// <summary>
/// The host's forwarding switches. ip_forward stays as the operator has set it: where it is off, each link has its own switch, and
/// <see cref="RuleSet"/> drops packets between links of others. So the host becomes a router only when its operator makes it one. Used only
/// by the thread that is inside the host's network namespace.
/// </summary>
/// <param name="recordPath">The file that lists the links which forwarded before orch switched any. A reboot removes it.</param>
internal sealed class HostForwarding(string recordPath)
{
    private const string Global = "ipv4/ip_forward";

    /// <summary>Release 0.1.0 switched ip_forward on, and left this mark on its bridges.</summary>
    private const string ForwardingMark = "(ip_forward was 0)";

    private ImmutableArray<string>? routing;

    /// <summary>Whether an earlier release has switched ip_forward on.</summary>
    internal static bool WasSwitchedOn(IEnumerable<LinkInfo> links) =>
        links.Any(link => link.Alias.EndsWith(ForwardingMark, StringComparison.Ordinal));

    /// <summary>Lets the host forward its containers' packets, and returns what the rules have to know about it.</summary>
    /// <param name="named">This instance's bridges whose names the user has chosen.</param>
    internal ForeignLinks Enable(ImmutableArray<string> named, Func<IReadOnlyList<LinkInfo>> links)
    {
        if (NetSysctl.Read(Global) == "1")
            return ForeignLinks.Routed;
        routing ??= ReadRecord() ?? WriteRecord();
        foreach (var link in Links())
            NetSysctl.Ensure(Switch(link), "1");
        return new(IsRouter: false, routing.Value, NamedBridges(named, links()));
    }

    /// <summary>The bridges of containers, of any instance, whose names do not show that.</summary>
    internal static ImmutableArray<string> NamedBridges(ImmutableArray<string> own, IEnumerable<LinkInfo> links) =>
    [
        .. links.Where(link => link.Kind == "bridge" && !LinkNames.IsBridge(link.Name)
            && (own.Contains(link.Name) || LinkNames.IsOfAny(link.Name, link.Alias))).Select(link => link.Name),
    ];

    /// <summary>Undoes <see cref="Enable"/>.</summary>
    /// <param name="wasSwitchedOn">See <see cref="WasSwitchedOn"/>.</param>
    internal void Disable(bool wasSwitchedOn)
    {
        if (wasSwitchedOn)
            NetSysctl.Ensure(Global, "0");
        else if (NetSysctl.Read(Global) == "0")
            Links().Except(ReadRecord() ?? []).ToList().ForEach(link => NetSysctl.Ensure(Switch(link), "0"));
        File.Delete(recordPath);
        routing = null;
    }

    /// <summary>
    /// All links by which packets come, and <c>default</c> for links that are still to come. Packets of a container's own link come by its
    /// bridge.
    /// </summary>
    private static IEnumerable<string> Links() => NetSysctl.Links().Where(link => link != "all" && !LinkNames.IsVeth(link));

    private static string Switch(string link) => NetSysctl.OfLink(link, "forwarding");

    private ImmutableArray<string>? ReadRecord() => File.Exists(recordPath) ? [.. File.ReadLines(recordPath)] : null;

    private ImmutableArray<string> WriteRecord()
    {
        // If "default" is on, another instance or an earlier release has switched every link.
        ImmutableArray<string> found =
            NetSysctl.Read(Switch("default")) == "1" ? [] : [.. Links().Where(link => NetSysctl.Read(Switch(link)) == "1")];
        AtomicFile.Replace(recordPath, System.Text.Encoding.UTF8.GetBytes(string.Join('\n', found)));
        return found;
    }
}
