using System.Collections.Immutable;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Worker.Images.ClusterRegistry;

/// <summary>Replicates the blobs that this node should store, and deletes those that it no longer needs.</summary>
/// <param name="tidy">Removes what clients have left behind. Called in every turn.</param>
internal sealed class ReplicationLoop(CopyStore content, BlobReplicator copies, RegistryDependencies parts, Action tidy)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    /// <summary>
    /// The time that a node may be down before others replicate its blobs. A reboot takes less, and replication needs much bandwidth.
    /// </summary>
    private static readonly TimeSpan NodeDownGrace = TimeSpan.FromMinutes(10);

    private readonly Dictionary<NodeId, long> downSince = [];
    private ContentReply named = new();
    private bool isKnown;
    private volatile int missing;

    /// <summary>The number of blobs that this node still has to copy from others.</summary>
    internal int Missing => missing;

    internal async Task RunAsync(CancellationToken stop)
    {
        var work = new LoopWork("the cluster's registry", parts.Time, parts.Log);
        while (true)
        {
            await work.TryAsync("keeping its content", () => TurnAsync(stop), stop);
            await Task.Delay(Interval, parts.Time, stop);
        }
    }

    internal async Task TurnAsync(CancellationToken stop)
    {
        tidy();
        if (parts.Table() is { } table && await AskAsync(stop))
            await TurnAsync(table, stop);
    }

    /// <summary>
    /// Brings the list of all content up to date; false: no manager can, and an old list could lack content that was pushed since.
    /// </summary>
    private async Task<bool> AskAsync(CancellationToken stop)
    {
        try
        {
            var reply = await parts.Catalog.ContentAsync(new() { Version = named.Version }, stop);
            if (!isKnown || reply.Version != named.Version)
                named = reply;
            return isKnown = true;
        }
        catch (RpcException)
        {
            return false; // the node's session reports that there is no manager
        }
    }

    private async Task TurnAsync(RegistryTable table, CancellationToken stop)
    {
        var have = content.Blobs.All().ToDictionary(b => b.Digest, b => b.Size, StringComparer.Ordinal);
        var plan = BlobReplicationPlan.For(
            named.Blobs, have.Keys.ToHashSet(StringComparer.Ordinal), parts.Self, EligibleNodes(table), table.Spec?.Copies ?? 1);
        missing = plan.Fetch.Length;
        if (table.Spec is not null)
            await FetchAsync(plan.Fetch, stop);
        await ReleaseAsync([.. plan.Release.Where(content.IsIdle)], have, stop);
    }

    private async Task FetchAsync(ImmutableArray<RegistryBlob> wanted, CancellationToken stop)
    {
        foreach (var blob in wanted)
        {
            try
            {
                await copies.FetchAsync(blob, null, stop);
                missing--;
            }
            catch (Exception failure) when (failure is RegistryFault or IOException)
            {
                parts.Log.FetchFailed(blob.Digest, failure.Message);
                parts.Log.Failures()?.Fail("registry", $"this node cannot copy {blob.Digest} for the cluster's registry: {failure.Message}");
            }
        }
    }

    /// <summary>
    /// Content that repositories name is deleted here only after the nodes that should keep it have confirmed that they do.
    /// </summary>
    private async Task ReleaseAsync(ImmutableArray<string> idle, Dictionary<string, long> have, CancellationToken stop)
    {
        if (idle.IsEmpty)
            return;
        var still = named.Blobs.IntersectBy(idle, b => b.Digest, StringComparer.Ordinal).ToList();
        var spread = await copies.SpreadAsync(still, stop);
        var spare = idle.Except(still.Select(b => b.Digest).Where(d => !spread.CanRelease(parts.Self, d)), StringComparer.Ordinal).ToList();
        spare.ForEach(content.Delete);
        if (spare.Count > 0)
            parts.Log.Released(spare.Count, spare.Sum(d => have[d]));
    }

    /// <summary>The nodes that are up, and those that have been down for a short time only.</summary>
    private List<NodeId> EligibleNodes(RegistryTable table)
    {
        var now = parts.Time.GetTimestamp();
        foreach (var node in table.Nodes)
        {
            if (node.Up || node.Id == parts.Self)
                downSince.Remove(node.Id);
            else
                downSince.TryAdd(node.Id, now);
        }

        return [.. table.Nodes.Where(n => !downSince.TryGetValue(n.Id, out var since) || parts.Time.GetElapsedTime(since) < NodeDownGrace)
            .Select(n => n.Id)];
    }
}
