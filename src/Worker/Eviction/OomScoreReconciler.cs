using System.Globalization;
using Orchestrator.Linux;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Memory;

namespace Orchestrator.Worker.Eviction;

/// <summary>
/// Gives running processes the score of their container's present rank: an earlier release has started them, their volumes have stayed
/// unwritten, or they have written after all. Without CAP_SYS_RESOURCE a score can still go back to 0.
/// </summary>
internal sealed class OomScoreReconciler(MemoryUsers users)
{
    /// <summary>By container, the number of unwritten volumes with which it was last ranked. Null before the first pass.</summary>
    private Dictionary<string, int>? ranked;

    /// <param name="unwritten">The volumes in which the node has found no write.</param>
    internal void Reconcile(IReadOnlyCollection<string> unwritten)
    {
        if (ranked is { Count: 0 } && unwritten.Count == 0)
            return;
        var counts = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var running in users.ListRunning().Where(one => one.Container.HostConfig.OomScoreAdj == 0))
        {
            var own = users.ListUnwritten(running, unwritten);
            if (own.Count != ranked?.GetValueOrDefault(running.Id))
                Apply(running.Container, MemoryRankPlan.Rank(running.Container, own));
            if (own.Count > 0)
                counts[running.Id] = own.Count;
        }

        ranked = counts;
    }

    /// <summary>A console keeps its score, and so does a process that has chosen its own.</summary>
    private void Apply(StoredContainer container, MemoryRank rank)
    {
        // The second pass finds the children that were forked during the first.
        for (var pass = 0; pass < 2; pass++)
        {
            foreach (var pid in users.ListPids(container))
            {
                var file = string.Create(CultureInfo.InvariantCulture, $"/proc/{pid}/oom_score_adj");
                var score = CgroupStatParser.Number(KernelFile.ReadOrNull(file));
                var isDefault = score is (long)MemoryRank.Data or (long)MemoryRank.LocalData or (long)MemoryRank.Stateless;
                if (isDefault && score != (long)rank)
                    Write(file, rank);
            }
        }
    }

    private static void Write(string file, MemoryRank rank)
    {
        try
        {
            KernelFile.Write(file, ((int)rank).ToString(CultureInfo.InvariantCulture));
        }
        catch (LinuxException gone) when (gone.Errno is Errno.ENOENT or Errno.ESRCH)
        {
            // The process has just ended.
        }
    }
}
