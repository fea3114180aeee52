namespace Orchestrator.Tests.Integration.Compatibility;

/// <summary>Assertions about <c>takeover.sh</c>: host1 has taken over from host2, and host2 is ready to take over in turn.</summary>
internal static class ReleasedTakeover
{
    /// <summary>The hosts must be off. They are cut apart, because a manager that reaches host2 replaces its copy of the state.</summary>
    /// <param name="startManager">Starts host1 and checks it. It runs beside the takeover, because both mostly wait for leases.</param>
    internal static async Task AssertAsync(ReleasedCluster cluster, Func<Task> startManager)
    {
        await cluster.Lab.CutAsync("host2", "host1");
        await cluster.PowerOnAsync("host2");
        await Task.WhenAll(AssertSuccessorAsync(cluster), startManager());
        await cluster.Lab.PowerOffAsync("host2");
        await cluster.Lab.HealAsync();
        await AssertReplacedManagerAsync(cluster);
    }

    private static async Task AssertSuccessorAsync(ReleasedCluster cluster)
    {
        (await cluster.Lab.OrchAsync("host2", "swarm", "takeover", "--force")).Succeeded();

        await ReleasedMedia.AssertVolumesAsync(cluster, "host2", ReleasedMedia.AllRows);
        await cluster.ServesAsync("host2", "shop.example", "edition", "second");
    }

    /// <summary>Only its own record of a successor and that node's record of a predecessor keep the former manager from leading.</summary>
    private static async Task AssertReplacedManagerAsync(ReleasedCluster cluster)
    {
        await cluster.ReplaceDiskAsync("host2", "cluster/replaced.tar.gz");
        await cluster.Lab.PowerOnAsync("host2");

        await Shell.EventuallyAsync(
            "the problem of the replaced manager", () => cluster.Lab.OrchAsync("host2", "problems", "--format", "{{.Code}}"),
            problems => problems.Output.Split('\n').Contains("ManagerReplaced"));
    }
}
