using System.Runtime.CompilerServices;
using Google.Protobuf.WellKnownTypes;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Images.BuildKit.Messages;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>The build cache, as <c>buildx du</c> shows it and <c>buildx prune</c> clears it.</summary>
internal sealed class CacheUsage(BuilderDependencies parts)
{
    internal UsageResponse List(UsageRequest request)
    {
        RefuseFilters(request.Filter);
        return new() { Records = { Records() } };
    }

    internal async IAsyncEnumerable<UsageRecord> PruneAsync(PruneRequest request, [EnumeratorCancellation] CancellationToken stop)
    {
        RefuseFilters(request.Filter);
        var before = Records();
        await parts.Builds.PruneBuildCacheAsync(
            parts.Time.GetUtcNow() - TimeSpan.FromTicks(request.KeepDuration / TimeSpan.NanosecondsPerTick), stop,
            new(request.ReservedSpace, request.MaxUsedSpace, request.MinFreeSpace));
        var left = Records().Select(r => r.Id).ToHashSet(StringComparer.Ordinal);
        foreach (var record in before.Where(r => !left.Contains(r.Id)))
            yield return record;
    }

    /// <summary><c>until</c> arrives in a field of its own. Clients without a filter send an empty one.</summary>
    private static void RefuseFilters(IEnumerable<string> filters)
    {
        if (filters.FirstOrDefault(f => f.Length > 0) is { } filter)
            throw new RpcException(RpcStatus.InvalidArgument, $"the filter '{filter}' is not supported; until=DURATION is");
    }

    private List<UsageRecord> Records() =>
    [
        .. parts.Builds.BuildCache().Select(e => new UsageRecord
        {
            Id = e.Id,
            Size = e.Size,
            Created = e.Created.ToTimestamp(),
            LastUsed = e.Used.ToTimestamp(),
            InUse = e.InUse,
            Shared = e.IsShared,
            Mutable = e.Type != "regular",
            Type = e.Type,
            Description = e.Description.Length > 0 ? e.Description : "a step of a Dockerfile",
        }),
    ];
}
