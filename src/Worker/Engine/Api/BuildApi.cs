using System.Collections.Concurrent;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Build.Caches;
using Orchestrator.Worker.Images.Build.Context;
using Orchestrator.Worker.Images.Build.Steps;
using Orchestrator.Worker.Images.BuildKit;

namespace Orchestrator.Worker.Engine.Api;

/// <summary>
/// <c>POST /build</c>: the classic builder. <c>POST /orch/build</c> is the same for a context that the client sent before.
/// </summary>
internal sealed class BuildApi(EngineDependencies parts)
{
    /// <summary>By the id of a user with a quota.</summary>
    private readonly ConcurrentDictionary<string, AsyncLock> turns = new(StringComparer.Ordinal);

    internal void Map(ApiRouter router)
    {
        var buildKit = new BuildKitApi(new()
        {
            Images = parts.Images,
            Builds = parts.Builds,
            Runner = parts.BuildRunner,
            HistoryRoot = Path.Combine(parts.DataRoot, "build-history"),
            Version = parts.Version,
            Time = parts.Time,
            Logs = parts.Logs,
        });
        buildKit.Map(router);
        router.MapCancellable("POST", "/build", Permission.Build, r =>
        {
            var request = DeployerBuilds.Confine(r, BuildQuery.Read(r, parts.BuildRunner.Check));
            return BuildQuery.HasSession(r)
                ? buildKit.Builds.RunAsync(r, request)
                : JsonProgressStream.RunAsync(r, progress => parts.Builds.BuildAsync(request, RunnerFor(r), progress, r.Stop));
        });
        router.MapCancellable("POST", "/orch/build", Permission.Build, async r =>
        {
            using var kept = parts.Builds.TakeContext(DeployerBuilds.Mark(r, r.Query(BuildExtras.Mark) ?? ""))
                ?? throw new ApiException(404, "the daemon does not have these files: send them with POST /build");
            var request = DeployerBuilds.Confine(r, BuildQuery.Read(r, parts.BuildRunner.Check));
            request = request with { Client = new UploadBuildClient(request, kept) };
            await JsonProgressStream.RunAsync(r, progress => parts.Builds.BuildAsync(request, RunnerFor(r), progress, r.Stop));
        });
        router.Map("POST", "/build/prune", Permission.Admin, async r =>
        {
            var limits = new CacheLimits(
                Bytes(r, "reserved-space") is > 0 and var reserved ? reserved : Bytes(r, "keep-storage"), Bytes(r, "max-used-space"),
                Bytes(r, "min-free-space"));
            var now = parts.Time.GetUtcNow();
            // 'docker system prune' sends the same filters to all routes. The build cache has no labels.
            var filters = r.Filters("label", "label!", "until");
            var until = filters["until"] switch
            {
                [] => now,
                [var text] => ApiTimes.Parse(text, now) ?? throw new ApiException(
                    400, $"invalid filter 'until={text}': write a time or a duration such as 24h"),
                _ => throw new ApiException(400, "the filter 'until' takes one value"),
            };
            var report = await parts.Builds.PruneBuildCacheAsync(
                filters["label"].Count > 0 ? DateTimeOffset.MinValue : until, r.Stop, limits);
            await r.ReplyAsync(
                new BuildPruneReply
                {
                    CachesDeleted = [.. report.Removed.Select(i => i.Deleted ?? i.Untagged ?? "")], SpaceReclaimed = report.SpaceReclaimed,
                });
        });
        router.Map("POST", "/build/cancel", Permission.Admin, async r =>
        {
            await buildKit.Builds.CancelAsync(r.Query("id") ?? "");
            await r.ReplyAsync(204);
        });
    }

    private IBuildRunner RunnerFor(ApiRequest request) =>
        request.Deployer is { Spec.Quota: ({ MemoryBytes: not null } or { NanoCpus: not null }) and var quota } deployer
            ? new QuotaBuildRunner(parts.BuildRunner, quota, turns.GetOrAdd(deployer.User.Id, _ => new()))
            : parts.BuildRunner;

    private static long Bytes(ApiRequest request, string name) => (long)Math.Min(request.OptionalNumber(name) ?? 0, long.MaxValue);
}
