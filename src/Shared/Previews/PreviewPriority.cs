using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Previews;

/// <summary>A setting that would serve a preview before a service of production with the defaults, when a node is busy.</summary>
/// <param name="Key">Its name in a stack file.</param>
/// <param name="Member">Its field below the container's spec.</param>
public sealed record PreviewPriority(string Key, string Member, Predicate<ContainerSpec> IsIn, Func<ContainerSpec, ContainerSpec> Remove)
{
    private const long DefaultCpuShares = 1024;
    private const string RealtimeUlimit = "rtprio";

    /// <summary>The default weight of block I/O differs between nodes, so no weight is known to be below it.</summary>
    public static IReadOnlyList<PreviewPriority> All { get; } =
    [
        new("cpu_shares", "Orch.CpuShares", spec => spec.Orch?.CpuShares > DefaultCpuShares, Change(own => own with { CpuShares = 0 })),
        new(
            "cpu_rt_runtime", "Orch.CpuRealtimeRuntime", spec => spec.Orch?.CpuRealtimeRuntime is not (null or 0),
            Change(own => own with { CpuRealtimeRuntime = null, CpuRealtimePeriod = null })),
        new(
            $"ulimits.{RealtimeUlimit}", "Ulimits", spec => spec.Ulimits.Any(AllowsRealtime),
            spec => spec with { Ulimits = [.. spec.Ulimits.Where(limit => !AllowsRealtime(limit))] }),
        new(
            "blkio_config.weight", "Orch.BlockIo", spec => spec.Orch?.BlockIo is { Weight: > 0 } or { DeviceWeights.Count: > 0 },
            Change(own => own with { BlockIo = WithoutWeights(own.BlockIo!) })),
        new("oom_score_adj", "OomScoreAdj", spec => spec.OomScoreAdj < 0, spec => spec with { OomScoreAdj = 0 }),
        new(
            "oom_kill_disable", "Orch.OomKillDisable", spec => spec.Orch?.OomKillDisable == true,
            Change(own => own with { OomKillDisable = false })),
    ];

    private static bool AllowsRealtime(Ulimit limit) => limit is { Name: RealtimeUlimit, Hard: not 0 };

    private static BlockIoLimits? WithoutWeights(BlockIoLimits limits) =>
        limits.ReadBps.Count + limits.WriteBps.Count + limits.ReadIops.Count + limits.WriteIops.Count == 0
            ? null
            : limits with { Weight = 0, DeviceWeights = [] };

    private static Func<ContainerSpec, ContainerSpec> Change(Func<ContainerExtension, ContainerExtension> change) =>
        spec => spec with { Orch = change(spec.Orch!) is { IsEmpty: false } rest ? rest : null };
}
