namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>Carries out <see cref="RetentionPlan"/>s.</summary>
public static class Retention
{
    /// <summary>For <see cref="BackupResult.Retention"/>.</summary>
    /// <param name="open">Opens the repository again.</param>
    public static Func<CancellationToken, Task>? Defer(IReadOnlyList<RetentionPlan> plans, string name, Func<ResticClient> open) =>
        plans.Count == 0 ? null : async stop =>
        {
            using var restic = open();
            foreach (var plan in plans)
                await ForgetAsync(restic, name, plan, stop);
        };

    /// <summary>Removes the snapshots that the plan does not keep, and the data that only they use.</summary>
    internal static async Task ForgetAsync(ResticClient restic, string name, RetentionPlan plan, CancellationToken stop)
    {
        string[] forget =
            ["forget", "--prune", "--group-by=host", $"--host={name}", $"--tag={ResticOutput.OwnTag},{plan.Tags}", .. plan.Keep];
        restic.Check(await restic.RunLockedAsync(new(forget, "/"), stop));
        restic.TrimCache();
    }
}
