namespace Orchestrator.Tests.Integration.Compatibility;

/// <summary>Assertions about the shared folder, the backup set, the quota and the floating address of <c>media.sh</c>.</summary>
internal static class ReleasedMedia
{
    /// <summary>The rows of both volumes, and of their standby copies.</summary>
    internal const string AllRows = "in the set\nlater\nnot backed up\n";

    private const string FloatingAddress = "192.168.200.50";

    /// <summary>The tasks of both nodes have the folder's files, and still share them.</summary>
    internal static async Task AssertAsync(ReleasedCluster cluster)
    {
        await Task.WhenAll(AssertVolumesAsync(cluster, "host1", AllRows), AssertSettingsAsync(cluster));

        (await RunInTaskAsync(cluster, "host1", "media_web", "echo shared >>/m/uploads/rows")).Succeeded();

        await AssertUploadsAsync(cluster, "host2", $"{AllRows}shared\n");
    }

    /// <summary>The snapshots in the two repositories are restored as one set, although one of them has a successor.</summary>
    internal static async Task AssertRestoreAsync(ReleasedCluster cluster)
    {
        foreach (var volume in (string[])["media_uploads", "media_index"])
            Assert.Equal(cluster.Fixture.Id("set"), (await cluster.LinesAsync("volume", "snapshots", "--format", "{{.Set}}", volume))[0]);

        await cluster.OrchAsync("volume", "restore", "media");

        await Task.WhenAll(AssertVolumesAsync(cluster, "host1", "in the set\n"), AssertSettingsAsync(cluster));
    }

    /// <param name="host">The node of the task of <c>media_db</c>.</param>
    internal static Task AssertVolumesAsync(ReleasedCluster cluster, string host, string rows) => Task.WhenAll(
        AssertUploadsAsync(cluster, host, rows), PrintsAsync(cluster, host, "media_db", "busybox cat /m/index/rows", rows));

    private static Task<ShellResult> AssertUploadsAsync(ReleasedCluster cluster, string host, string rows) => PrintsAsync(
        cluster, host, "media_web",
        "cd /m/uploads; busybox ls -A; busybox readlink soft; busybox stat -c '%u:%g %a' hard; test hard -ef photos/cat; "
        + "busybox seq 3000 | busybox cmp - soft; busybox cat rows",
        $"hard\nphotos\nrows\nsoft\nphotos/cat\n33:34 640\n{rows}");

    private static async Task AssertSettingsAsync(ReleasedCluster cluster)
    {
        await cluster.ServesAtAsync(FloatingAddress, "shop.example", "edition", "second");

        var limits = await cluster.RunAsUserAsync("quota", "user", "whoami", "--format", "{{.Quota}}");
        Assert.Matches(@"^memory \d+MiB/256MiB, cpus [\d.]+/2, replicas [23]/3, disk \S+/40MiB$", limits.Succeeded().Output);
        var refused = await cluster.RunAsUserAsync("quota", "service", "scale", "--detach", "media_db=3");
        Assert.Contains("orch user update gallery --quota replicas=", refused.Error, StringComparison.Ordinal);
    }

    private static Task<ShellResult> PrintsAsync(ReleasedCluster cluster, string host, string service, string script, string text) =>
        Shell.EventuallyAsync(
            $"'{text}' from {service} on {host}", () => RunInTaskAsync(cluster, host, service, script), ran => ran.Output == text);

    private static async Task<ShellResult> RunInTaskAsync(ReleasedCluster cluster, string host, string service, string script)
    {
        var containers = await Shell.EventuallyAsync(
            $"a task of {service} on {host}", () => cluster.Lab.OrchAsync(host, "ps", "--quiet", "--filter", $"name={service}"),
            list => list.Output != "");
        return await cluster.Lab.OrchAsync(host, "exec", containers.Output.Split('\n')[0], "/bin/busybox", "sh", "-ec", script);
    }
}
