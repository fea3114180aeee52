using Orchestrator.Runtime.Network;
using Orchestrator.Runtime.Wire;
using Orchestrator.Worker.Network.Overlay;

namespace Orchestrator.Worker.Network.Host;

// Takes over what an earlier daemon left, and removes everything at a teardown.
internal sealed partial class HostNetworks
{
    public async Task<CleanUpReport> RecoverAsync(IReadOnlySet<string> liveSandboxIds, CancellationToken stop)
    {
        var stored = await kernel.Thread.RunAsync(() => store.LoadTunnels() ?? TunnelTable.None);
        var report = await tunnels.WithLinksAsync(stored, () => Recover(liveSandboxIds, stored));
        try
        {
            await PublishAgainAsync(stop); // after a crash the rules inside containers may not match the stored table
            await ResyncAsync(stop);
            return report;
        }
        catch (ShimException error)
        {
            return report with { Failed = report.Failed.Add($"shim: {error.Message}") };
        }
    }

    public async Task<CleanUpReport> RemoveAllAsync(CancellationToken stop)
    {
        var work = new CleanUpWork();
        foreach (var id in await kernel.Thread.RunAsync(() => state.Sandboxes.Keys.ToList()))
        {
            try
            {
                await DetachAsync(id, stop);
                work.Removed($"sandbox {id}");
            }
            catch (Exception error) when (error is IOException or ShimException)
            {
                work.Failed($"sandbox {id}: {error.Message}");
            }
        }

        try
        {
            await ports.SyncAsync([], stop);
            await dns.SyncAsync(new([], DnsTable.Empty), stop);
        }
        catch (ShimException error)
        {
            // If the shim has ended, it holds no ports and no listeners any more.
            work.Failed($"shim: {error.Message}");
        }

        holds.Recover(hold => keepsRecords && hold.IsNetwork);
        await releaser.ReleaseUnusedAsync();
        foreach (var left in holds.Unused)
            work.Failed(
                $"network {left.Network}: its plugin {left.Driver ?? left.AddressDriver} is not available, and may keep what it has made");
        await Firewall.WithdrawAsync(work, stop);
        await kernel.Thread.RunAsync(() => Remove(work));
        await cleanUp.AwaitLinksGoneAsync(work, stop);
        return work.Report;
    }

    private CleanUpReport Recover(IReadOnlySet<string> live, TunnelTable stored)
    {
        var work = new CleanUpWork();
        var file = store.LoadNetworks();
        kernel.Tunnels.Adopt(kernel.WireGuard.Adopt(stored));
        access.Recover();
        sandboxes.Recover(live, work);
        if (store.LoadServices()?.WithDefaultAddress(hostAddress) is { } services)
        {
            work.Adopt("services' ports and names", () =>
            {
                addresses.Use(services);
                state.Services = services;
            });
        }

        kernel.Access.Follow(state); // after a reboot, before any port opens
        networks.Recover(file, work);
        tunnels.Recovered();
        var endpoints = state.Sandboxes.Values.SelectMany(sandbox => sandbox.Sandbox.Endpoints).Select(endpoint => endpoint.HoldId)
            .ToHashSet();
        holds.Recover(hold => hold.IsNetwork ? state.Networks.ContainsKey(hold.Id) : endpoints.Contains(hold.Id));
        replay.Recover(holds.InUse);
        cleanUp.RemoveLeftovers(live, work);
        return work.Report;
    }

    private void Remove(CleanUpWork work)
    {
        kernel.Tunnels.Adopt(store.LoadTunnels() ?? kernel.Tunnels.Table); // a teardown has not recovered
        work.Remove("IPv6 forwarding and rules", forwarding.RemoveIpv6);
        cleanUp.RemoveAll(work);
        state.Clear();
        addresses.Clear();
        forwarding.Clear();
        if (!keepsRecords)
            store.DeleteAll();
    }
}
