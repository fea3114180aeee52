using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Paths;
using Orchestrator.Worker.Engine.Containers.Plan;

namespace Orchestrator.Worker.Engine.Containers.Memory;

/// <summary>
/// The order in which work gives way when the node lacks memory, the highest first. Each value is the default <c>oom_score_adj</c>. None is
/// negative, because that needs CAP_SYS_RESOURCE. The kernel adds a process's share of the memory in thousandths, so the widest gap
/// is the one above data: a database often has half of its node's memory.
/// </summary>
internal enum MemoryRank
{
    Data = 0,

    /// <summary>It writes only paths with <c>data: local</c>, so the cluster may start it on another node without them.</summary>
    LocalData = 500,

    Stateless = 750,

    /// <summary>A job's task, a one-off command or a console.</summary>
    Job = 900,

    Build = 1000,
}

/// <summary>Ranks containers for the kernel's OOM killer and for evictions.</summary>
internal static class MemoryRankPlan
{
    /// <summary>A database has not written yet when it starts, so every mount that it can write counts as data.</summary>
    internal static MemoryRank AtStart(StoredContainer container) => Rank(container, []);

    /// <param name="unwritten">The volumes in which the node has found no write.</param>
    internal static MemoryRank Rank(StoredContainer container, IReadOnlyCollection<string> unwritten)
    {
        if (TaskLabels.IsOneOff(container) || container.Config.Labels.ContainsKey(TaskLabels.JobIteration))
            return MemoryRank.Job;
        var mounts = VolumePlan.Points(container).Where(mount => mount.Rw && MayHaveData(mount)).ToList();
        if (mounts.Count == 0)
            return MemoryRank.Stateless;
        return mounts.TrueForAll(IsLocal) ? MemoryRank.LocalData : MemoryRank.Data;

        bool MayHaveData(MountPoint mount) => mount.Type == "volume"
            ? !unwritten.Contains(mount.Name, StringComparer.Ordinal)
            : mount.Type == "bind" && !NodePaths.IsOfSystem(mount.Source);

        bool IsLocal(MountPoint mount) => container.LocalPaths?.Contains(mount.Source, StringComparer.Ordinal) == true;
    }

    /// <summary>A user's own score wins.</summary>
    internal static long Score(HostConfig host, MemoryRank rank) => host.OomScoreAdj != 0 ? host.OomScoreAdj : (long)rank;

    /// <summary>The settings for the start of a process. They are not stored.</summary>
    internal static HostConfig WithScore(HostConfig host, MemoryRank rank) => host with { OomScoreAdj = Score(host, rank) };

    internal static bool IsEvictable(HostConfig host, MemoryRank rank) =>
        rank >= MemoryRank.Stateless && Score(host, rank) > 0 && host.OomKillDisable != true;
}
