using System.Collections.Immutable;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;
using Orchestrator.Tests.Acceptance.Chaos.Checking;
using Orchestrator.Tests.Acceptance.Chaos.Shop;

namespace Orchestrator.Tests.Acceptance.Chaos;

/// <summary>Waits for the shop to work again. The cluster's own view can prolong a wait, but never ends one by itself.</summary>
internal sealed class Recovery(ShopCluster cluster, ShopStack stack, ShopClients clients, ShopDisks disks)
{
    private readonly HashSet<ReportedLoss> losses = [];

    /// <summary>Collected during all waits, because a volume's record shows only the beginning of its present epoch.</summary>
    internal IEnumerable<ReportedLoss> ReportedLosses => losses;

    /// <summary>Waits until the other hosts serve without this one.</summary>
    internal Task WaitForTakeoverAsync(string lost)
    {
        var since = Period.Now;
        return Wait.UntilAsync(() =>
        {
            AssertServing(cluster.Others(lost), since);
            return ListVolumesAsync();
        });
    }

    /// <summary>Waits until all hosts serve and the cluster could take another fault. Returns the rows as of that time or later.</summary>
    internal async Task<(double At, ImmutableList<VolumeRows> Volumes)> WaitAsync()
    {
        var since = Period.Now;
        (double At, ImmutableList<VolumeRows> Volumes) seen = (since, []);
        await Wait.UntilAsync(async () =>
        {
            var records = await ListVolumesAsync();
            AssertServing(cluster.Hosts, since);
            Assert.All(records, record => Assert.True(IsProtected(record, since), $"{record.Volume.Name} has no recent standby copy: "
                + string.Join("; ", record.Problems)));
            await AssertConvergedAsync();
            await AssertOneHolderAsync();
            seen = (Period.Now, disks.Read());
            var recent = clients.Requests.Where(request => request.Period.From > since).Select(request => request.Id).ToHashSet();
            Assert.All(seen.Volumes, volume => Assert.True(recent.Overlaps(volume.Copied), $"a standby of {volume.Name} has no new row"));
        });
        return seen;
    }

    private static bool IsProtected(VolumeOverview record, double since) =>
        record.Volume is { IsActive: true, Move: null, Loss: null, Status.Standbys: { Count: > 0 } standbys }
        && standbys.All(standby => standby.SnapshotTime is { } instant && Period.ToSeconds(instant) > since);

    private void AssertServing(IEnumerable<string> hosts, double since)
    {
        var recent = clients.Requests.Where(request => request.Period.From > since).OrderBy(request => request.Id)
            .ToLookup(request => (request.Host, request.Kind));
        foreach (var host in hosts)
        {
            foreach (var kind in (RequestKind[])[RequestKind.Page, RequestKind.Peer, .. cluster.Writes])
            {
                var last = recent[(host, kind)].TakeLast(2).ToList();
                Assert.True(
                    last.Count(request => request.Failure is null && (!request.IsForSite || request.Response == stack.Version.Page)) == 2,
                    $"the last two {kind} requests at {host} are [{string.Join("; ", last)}]");
            }
        }
    }

    private async Task AssertOneHolderAsync()
    {
        if (!cluster.HasAddressAndQuota)
            return;
        var lists = await Task.WhenAll(cluster.Hosts.Select(host => cluster.Lab.Inside(host).RunAsync("ip -o address")));
        Assert.Single(lists, list => list.Contains($" {ShopCluster.FloatingAddress}/", StringComparison.Ordinal));
        await cluster.Lab.Inside("switch")
            .RunAsync($"curl -fsSk --noproxy * --max-time 5 --resolve shop.test:443:{ShopCluster.FloatingAddress} https://shop.test/");
    }

    private async Task AssertConvergedAsync()
    {
        await cluster.Lab.AssertNodesReadyAsync(cluster.Manager);
        var services = await cluster.Lab.ListAsync<Service>(cluster.Manager, "/services");
        Assert.Empty(services.Where(service => service.UpdateStatus?.State is UpdateState.Updating or UpdateState.RollbackStarted)
            .Select(service => $"{service.Spec.Name} is being updated").ToList());
        var web = services.Single(service => service.Spec.Name == "shop_web").Id;
        var tasks = (await cluster.Lab.LiveTasksAsync(cluster.Manager)).Where(task => task.ServiceId == web).ToList();
        Assert.True(tasks.Count >= 3 && tasks.TrueForAll(task => task.IsServing()), "shop_web lacks a replica");
    }

    private async Task<IReadOnlyList<VolumeOverview>> ListVolumesAsync()
    {
        var records = await cluster.Lab.ListAsync<VolumeOverview>(cluster.Manager, "/orch/volumes");
        foreach (var volume in records.Select(record => record.Volume))
        {
            if (volume is { IsActive: true, Status.DataFrom: { } from } && volume.MissingUntil() is { } until)
                losses.Add(new(volume.Name, new(Period.ToSeconds(from), Period.ToSeconds(until))));
        }
        return records;
    }
}
