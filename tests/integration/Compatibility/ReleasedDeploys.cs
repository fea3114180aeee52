namespace Orchestrator.Tests.Integration.Compatibility;

/// <summary>Assertions about the stacks of <c>deploys.sh</c>. Each stack had its second deploy in another state.</summary>
internal static class ReleasedDeploys
{
    private static readonly Deploy[] Deploys =
    [
        new("succeeded", "done", "done", "second"),
        new("migration-failed", "failed", "failed", "first"),
        new("update-failed", "failed", "failed", "first"),
        new("rolled-back", "rolled_back", "rolled_back", "first"),
        new("paused", "updating", "done", "second"),
        new("preparing", "preparing", "done", "second"),
        new("migrating", "migrating", "done", "second"),
        new("updating", "updating", "done", "second"),
        new("rolling-back", "rolling_back", "rolled_back", "first"),
    ];

    /// <summary>Checks the stored states and problems, and lets the waiting deploys go on to their ends.</summary>
    internal static async Task AssertAsync(ReleasedCluster cluster)
    {
        await WaitForStatesAsync(cluster, deploy => deploy.Stored);
        await AssertProblemsAsync(cluster);

        (await cluster.Lab.InsideAsync("host1", "install", "-D", "/dev/null", "/run/gate/open")).Succeeded();
        await cluster.OrchAsync("service", "resume", "--detach", "paused_web");

        await WaitForStatesAsync(cluster, deploy => deploy.Final);
        await WaitForEditionsAsync(cluster);
        foreach (var job in (string[])["preparing_migrate", "migrating_migrate"])
            Assert.Contains("migrated to second", await cluster.OrchAsync("service", "logs", job), StringComparison.Ordinal);
    }

    private static Task<List<string>> WaitForStatesAsync(ReleasedCluster cluster, Func<Deploy, string> state) => Shell.EventuallyAsync(
        "the states of the deploys",
        async () => (await cluster.Lab.GetAsync("host1", "/orch/stacks")).EnumerateArray()
            .Select(stack => $"{stack.GetProperty("Name")}={stack.GetProperty("DeployState")}").ToList(),
        states => Array.TrueForAll(Deploys, deploy => states.Contains($"{deploy.Stack}={state(deploy)}")));

    /// <summary>The failure of rolled-back was acknowledged. The silence of migration-failed ended in 2020.</summary>
    private static async Task AssertProblemsAsync(ReleasedCluster cluster)
    {
        var problems = await cluster.ListProblemsAsync();
        Assert.Contains("DeployFailed migration-failed warning", problems);
        Assert.Contains("UpdateFailed update-failed_web warning", problems);
        Assert.Contains("UpdatesPaused paused_web notice", problems);
        Assert.DoesNotContain(problems, problem => problem.StartsWith("DeployFailed rolled-back ", StringComparison.Ordinal));
    }

    private static Task<string[]> WaitForEditionsAsync(ReleasedCluster cluster) => Shell.EventuallyAsync(
        "one healthy task of the right edition in each stack",
        () => cluster.LinesAsync(
            "ps", "--filter", "label=edition", "--filter", "health=healthy",
            "--format", """{{.Label "com.docker.stack.namespace"}}={{.Label "edition"}}"""),
        running => running.Order(StringComparer.Ordinal).SequenceEqual(
            Deploys.Select(deploy => $"{deploy.Stack}={deploy.Edition}").Order(StringComparer.Ordinal), StringComparer.Ordinal));

    /// <param name="Edition">The edition that runs when the deploy has ended.</param>
    private sealed record Deploy(string Stack, string Stored, string Final, string Edition);
}
