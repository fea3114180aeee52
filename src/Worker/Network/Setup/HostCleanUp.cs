using System.Net.Sockets;
using Orchestrator.Linux;
using Orchestrator.Worker.Network.Bridge;
using Orchestrator.Worker.Network.Kernel;
using Orchestrator.Worker.Network.Macvlan;
using Orchestrator.Worker.Network.Overlay;
using Orchestrator.Worker.Network.Plan;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Setup;

/// <summary>
/// Removes this instance's namespaces, links and rules from the kernel. The network thread calls the functions that are not asynchronous.
/// </summary>
internal sealed class HostCleanUp(HostState state, HostKernel kernel, TimeProvider time)
{
    private static readonly TimeSpan LinkTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LinkPollInterval = TimeSpan.FromMilliseconds(5);

    /// <summary>
    /// Removes pinned namespaces without a sandbox, then this instance's links that belong to no network and no sandbox. A running
    /// container whose record is lost keeps its namespace and links.
    /// </summary>
    internal void RemoveLeftovers(IReadOnlySet<string> live, CleanUpWork work)
    {
        foreach (var unknown in live.Where(id => !state.Sandboxes.ContainsKey(id) && File.Exists(kernel.NetnsPath(id))))
            work.Failed($"sandbox {unknown} is in use, but its record is lost: its addresses and ports are unknown");
        var kept = state.Sandboxes.Keys.Concat(live).Select(kernel.NetnsPath).ToHashSet(StringComparer.Ordinal);
        foreach (var path in Namespaces.PinnedBelow(kernel.NetnsFolder).Concat(Directory.EnumerateFiles(kernel.NetnsFolder))
            .Distinct(StringComparer.Ordinal))
        {
            if (!kept.Contains(path))
                work.Remove($"namespace {path}", () => Namespaces.Unpin(path));
        }

        var links = state.Networks.Values.Select(network => MacvlanLinks.ParentName(kernel.Names, network.Network) ?? network.Bridge)
            .Concat(state.Sandboxes.Values.SelectMany(
                file => file.Sandbox.Endpoints.Select(endpoint => kernel.Names.Veth(file.Request.Id, endpoint.Index))))
            .Concat(live.Where(id => !state.Sandboxes.ContainsKey(id))
                .SelectMany(id => Enumerable.Range(0, InterfaceNumberPlan.Limit).Select(index => kernel.Names.Veth(id, index))))
            .ToHashSet(StringComparer.Ordinal);
        // The tunnels have already been updated.
        var others = OwnLinks().Where(link => kernel.Names.VxlanOf(link) is null && !kernel.Names.IsWireGuard(link));
        foreach (var link in others.Where(link => !links.Contains(link)))
            work.Remove($"link {link}", () => kernel.Bridges.DeleteLink(link));
    }

    /// <summary>Removes everything. <see cref="AwaitLinksGoneAsync"/> then waits for the last link.</summary>
    internal void RemoveAll(CleanUpWork work)
    {
        var wasSwitchedOn = HostForwarding.WasSwitchedOn(kernel.Bridges.Links());
        kernel.Tunnels.Use(TunnelTable.None, state.Bridges);
        if (kernel.WireGuard.Exists)
            work.Remove("WireGuard", kernel.WireGuard.RemoveAll);
        work.Remove($"nft table {kernel.Names.Table}",
            () => kernel.Bridges.Apply(RuleSet.Delete(kernel.Names, AddressFamily.InterNetwork)));
        work.Remove("notes about answers", kernel.Outliers[AddressFamily.InterNetwork].Delete);
        work.Remove("the isolation of the ingress network", kernel.Ingress.Delete);
        work.Remove("the rules about who may connect", kernel.Access.Delete);
        work.Remove($"nft table {kernel.Names.DeniedTable}", kernel.Bridges.Foreign.Denials.Delete);
        work.Remove("accepts in other rule sets", kernel.Bridges.WithdrawFromForeignRules);
        foreach (var path in Namespaces.PinnedBelow(kernel.NetnsFolder))
            work.Remove($"namespace {path}", () => Namespaces.Unpin(path));
        foreach (var link in OwnLinks())
            work.Remove($"link {link}", () => kernel.Bridges.DeleteLink(link));
        work.Remove("settings of existing bridges", kernel.Backup.RestoreBridges);
        // Another program may rely on forwarding by now, so it is switched off only if no other bridge exists.
        if (!kernel.Bridges.Links().Any(link => link.Kind == "bridge" && !kernel.Names.IsOwn(link.Name, link.Alias)))
            work.Remove("forwarding", () => kernel.Forwarding.Disable(wasSwitchedOn));
    }

    /// <summary>Waits until the kernel has removed the last link. Reports links that stay.</summary>
    internal async Task AwaitLinksGoneAsync(CleanUpWork work, CancellationToken stop)
    {
        var start = time.GetTimestamp();
        while (await kernel.Thread.RunAsync(OwnLinks) is { Count: > 0 } left)
        {
            if (time.GetElapsedTime(start) > LinkTimeout)
            {
                foreach (var link in left)
                    work.Failed($"link {link} is still there");
                return;
            }

            await Task.Delay(LinkPollInterval, time, stop);
        }
    }

    private IReadOnlyList<string> OwnLinks() =>
        [.. kernel.Bridges.Links().Where(link => kernel.Names.IsOwn(link.Name, link.Alias)).Select(link => link.Name)];
}
