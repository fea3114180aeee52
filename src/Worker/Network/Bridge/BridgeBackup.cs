using System.Globalization;
using System.Net;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Bridge;

/// <summary>
/// A backup of the settings that this instance changes on bridges of others, so that it can put them back. The folder is in the exec root,
/// because a reboot resets them too. Only the thread inside the host's network namespace uses this object.
/// </summary>
internal sealed class BridgeBackup(string folder, BridgeKernel kernel, LinkNames names, NetlinkSocket route)
{
    private const string Address = "address";
    private static readonly string[] BridgeSysctls = ["route_localnet", "rp_filter"];

    /// <summary>Before a network first uses an existing bridge: saves its sysctls, and the addresses that it does not have yet.</summary>
    internal void SaveBridge(HostNetwork network)
    {
        if (network.Bridge.Name is not { } name || FindForeign(name) is not { } link || File.Exists(FileOf(link)))
            return;
        var present = kernel.Addresses(withIpv6: true).Where(address => address.Link == link.Index)
            .Select(address => address.Address).ToHashSet();
        Save(FileOf(link),
        [
            .. BridgeSysctls.Select(sysctl => $"{sysctl} {NetSysctl.Read(NetSysctl.OfLink(name, sysctl))}"),
            .. network.Subnets.Where(subnet => !present.Contains(subnet.Gateway)).Select(subnet => $"{Address} {subnet.Gateway}"),
        ]);
    }

    /// <summary>After the network's removal: restores the bridge's sysctls, and deletes the addresses that the network added.</summary>
    internal void RestoreBridge(string name)
    {
        if (FindForeign(name) is { } link)
            Restore(link);
    }

    internal void RestoreBridges()
    {
        foreach (var link in kernel.Links().Where(link => link.Kind == "bridge"))
            Restore(link);
    }

    private void Restore(LinkInfo link)
    {
        if (!File.Exists(FileOf(link)))
            return;
        foreach (var words in File.ReadAllLines(FileOf(link)).Select(line => line.Split(' ')))
        {
            if (words is [Address, var gateway])
                DeleteAddress(link, IPAddress.Parse(gateway));
            else if (words is [var sysctl, var value])
                NetSysctl.Ensure(NetSysctl.OfLink(link.Name, sysctl), value);
        }

        File.Delete(FileOf(link));
    }

    private void DeleteAddress(LinkInfo link, IPAddress gateway)
    {
        var all = kernel.Addresses(withIpv6: true);
        if (all.FirstOrDefault(address => address.Link == link.Index && address.Address.Equals(gateway)) is not { } added)
            return;
        var batch = new NetlinkBatch();
        batch.DeleteAddress(added);
        route.Execute(batch);
    }

    private LinkInfo? FindForeign(string name) =>
        kernel.Links().FirstOrDefault(link => link.Name == name && link.Kind == "bridge" && !names.IsOwn(link.Name, link.Alias));

    /// <summary>By index, because a bridge that is created again under the same name has none of the changes.</summary>
    private string FileOf(LinkInfo link) => Path.Combine(folder, string.Create(CultureInfo.InvariantCulture, $"bridge-{link.Index}"));

    private void Save(string file, IEnumerable<string> lines)
    {
        Directory.CreateDirectory(folder);
        AtomicFile.ReplaceUnsynced(file, System.Text.Encoding.UTF8.GetBytes(string.Concat(lines.Select(line => line + "\n"))));
    }
}
