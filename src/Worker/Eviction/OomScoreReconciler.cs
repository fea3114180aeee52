using System.Globalization;
using Orchestrator.Linux;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Worker.Engine.Containers.Memory;

namespace Orchestrator.Worker.Eviction;

/// <summary>Gives running processes the score of <see cref="OomScorePlan"/>. Going back to 0 needs no CAP_SYS_RESOURCE.</summary>
internal sealed class OomScoreReconciler(MemoryUsers users)
{
    /// <summary>By the user's key. It is empty at first, so the scores that an earlier daemon has left are replaced.</summary>
    private Dictionary<string, (int Score, DateTimeOffset? LastConsoleAt)> applied = new(StringComparer.Ordinal);

    internal void Reconcile(MemorySample memory, string? suspect)
    {
        var suspectScore = KillOrderPlan.ScoreSuspect(memory, suspect);
        var next = new Dictionary<string, (int Score, DateTimeOffset? LastConsoleAt)>(StringComparer.Ordinal);
        var ofConsoles = memory.Users.SelectMany(user => user.ConsolePids ?? []).ToHashSet();
        foreach (var user in memory.Users)
        {
            if (OomScorePlan.Choose(user, suspect, suspectScore) is not { } score)
                continue;
            var wanted = next[user.Key] = (score, user.LastConsoleAt);
            if (!applied.TryGetValue(user.Key, out var present) || present != wanted)
                Apply(user, score, user.ConsolePids is null ? ofConsoles : []);
        }

        applied = next;
    }

    private void Apply(MemoryUser user, int score, HashSet<int> skipped)
    {
        // The second pass finds the children that were forked during the first.
        for (var pass = 0; pass < 2; pass++)
        {
            foreach (var pid in users.ListPids(user).Where(pid => !skipped.Contains(pid)))
            {
                var file = string.Create(CultureInfo.InvariantCulture, $"/proc/{pid}/oom_score_adj");
                var present = CgroupStatParser.Number(KernelFile.ReadOrNull(file)) ?? score;
                if (present != score && OomScorePlan.IsFromNode(present))
                    Write(file, score);
            }
        }
    }

    private static void Write(string file, int score)
    {
        try
        {
            KernelFile.Write(file, score.ToString(CultureInfo.InvariantCulture));
        }
        catch (LinuxException gone) when (gone.Errno is Errno.ENOENT or Errno.ESRCH)
        {
            // The process has just ended.
        }
    }
}
