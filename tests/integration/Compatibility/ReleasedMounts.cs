using Orchestrator.Linux;

namespace Orchestrator.Tests.Integration.Compatibility;

/// <summary>
/// Assertions about the stacks of <c>mounts.sh</c>, by all files that their containers see. A file's text names its origin: the first or
/// the second version, the node, or a task that has written it.
/// </summary>
internal static class ReleasedMounts
{
    private const string HtmlData = "html/config:written html/uploads/logo:first html/uploads/photo:written";

    internal static async Task AssertAsync(ReleasedCluster cluster)
    {
        await cluster.Fixture.UnpackAsync("cluster/paths.tar.gz", $"/proc/{cluster.Lab.DaemonPid("host2")}/root/run/paths");
        if (cluster.Fixture.HasMountRecords)
            await AssertRecordsAsync(cluster);
        await Task.WhenAll(AssertSiteAsync(cluster), AssertStoppedAsync(cluster), AssertRenamedAsync(cluster));
    }

    /// <summary>The files of the second version, which the cluster's backup has too.</summary>
    internal static async Task AssertFilesAsync(ReleasedCluster cluster)
    {
        await SeesAsync(cluster, "site_web", "conf/added:second conf/site.conf:second motd:second");
        Assert.Equal("755\n", await cluster.OrchAsync("exec", "site_web", "/bin/busybox", "stat", "-Lc", "%a", "/m/conf/link"));
    }

    internal static async Task AssertStandbyAsync(ReleasedCluster cluster)
    {
        await cluster.OrchAsync("volume", "promote", "site_html");
        await AssertFolderAsync(cluster);
    }

    /// <summary>The stacks list their sources as they did with the released version, also the stack that was removed.</summary>
    private static async Task AssertRecordsAsync(ReleasedCluster cluster)
    {
        const string Columns = "{{.Source}} {{.Kind}} {{.Volume}} {{.Node}} {{.Written}} {{.UsedBy}}";
        var released = (await File.ReadAllLinesAsync(cluster.Fixture.At("cluster/sources.txt"))).ToLookup(line => line.Split(' ')[0]);
        foreach (var stack in (string[])["site", "stopped", "renamed"])
        {
            Assert.NotEmpty(released[stack]);
            Assert.Equal(released[stack], await cluster.LinesAsync("stack", "mounts", "--format", $"{stack} {Columns}", stack));
        }
    }

    /// <summary>The file has no <c>moved_from</c> and the stack has no service, so only the record leads to the folder's volume.</summary>
    private static async Task AssertRenamedAsync(ReleasedCluster cluster)
    {
        if (!cluster.Fixture.HasMountRecords)
            return;
        await DeployCheckoutAsync(cluster, "renamed.yml", "renamed");
        await SeesAsync(cluster, "renamed_db", "data/rows:written data/schema:first");
    }

    private static async Task AssertSiteAsync(ReleasedCluster cluster)
    {
        await Task.WhenAll(AssertFilesAsync(cluster), AssertFolderAsync(cluster), AssertDataAsync(cluster));
        await SeesAsync(cluster, "site_sidecar", "site.conf:second");
        var tasks = await ListTasksAsync(cluster);
        await DeployCheckoutAsync(cluster, "mounts.yml", "site");
        Assert.Equal(tasks, await ListTasksAsync(cluster));
        await AssertFolderAsync(cluster);

        await cluster.OrchAsync("stack", "rollback", "--detach", "--to", "1", "site");
        await SeesAsync(cluster, "site_web", "conf/dropped:first conf/site.conf:first motd:first");

        // 0.13.0 has not recorded whether Git tracks the added file. Beside the application's writes it may be an upload.
        var added = cluster.Fixture.HasMountRecords ? "" : "html/added:second ";
        await SeesAsync(cluster, "site_app", $"{added}html/dropped:first html/index:first {HtmlData}");
        await AssertDataAsync(cluster);
    }

    private static async Task AssertFolderAsync(ReleasedCluster cluster)
    {
        await SeesAsync(cluster, "site_app", $"html/added:second html/index:second {HtmlData}");
        await SeesAsync(cluster, "site_reader", "uploads/logo:first uploads/photo:written");
    }

    private static async Task AssertDataAsync(ReleasedCluster cluster)
    {
        await SeesAsync(
            cluster, "site_db",
            "anonymous/rows:written declared/rows:written followed/old:node followed/rows:written ignored/rows:written ignored/schema:first "
            + "local/rows:written missing/rows:written named/rows:written settings.ini:written unwritten/page:first");
        await SeesAsync(cluster, "site_logger", "each/rows:written tied/old:node tied/rows:written");
    }

    /// <summary>The stack is still stopped and protected, and no way of tidying up takes its volume from the worker.</summary>
    private static async Task AssertStoppedAsync(ReleasedCluster cluster)
    {
        const string Volume = "stopped_seed";
        var lab = cluster.Lab;
        Assert.Empty(await cluster.LinesAsync("service", "ps", "--quiet", "--filter", "desired-state=running", "stopped_db"));
        Assert.DoesNotMatch(Volume, (await lab.OrchAsync("host2", "volume", "ls", "--filter", "dangling=true")).Succeeded().Output);
        Assert.Matches($"{Volume} +1 ", (await lab.OrchAsync("host2", "system", "df", "--verbose")).Output);
        foreach (var host in lab.Hosts)
            Assert.Matches("in use by a service", (await lab.OrchAsync(host, "volume", "rm", "--force", Volume)).Error);
        Assert.Matches("protected stack stopped", (await lab.OrchAsync("host1", "volume", "rm", "--node", "host2", Volume)).Error);

        await cluster.OrchAsync("stack", "start", "--detach", "stopped");
        await SeesAsync(cluster, "stopped_db.2", "seed/rows:written seed/schema:first");
    }

    /// <summary>The checkout gets another path below <c>/run</c>, which no host of a lab sees.</summary>
    private static async Task DeployCheckoutAsync(ReleasedCluster cluster, string file, string stack)
    {
        var checkout = $"/run/orch-test-{Guid.NewGuid():N}";
        try
        {
            await cluster.Fixture.UnpackAsync("cluster/checkout.tar.gz", checkout);
            await cluster.OrchAsync("stack", "deploy", "--resolve-image", "never", "--compose-file", $"{checkout}/{file}", stack);
        }
        finally
        {
            FileTree.Delete(checkout);
        }
    }

    private static Task<string[]> ListTasksAsync(ReleasedCluster cluster) =>
        cluster.LinesAsync("stack", "ps", "--quiet", "--filter", "desired-state=running", "site");

    /// <param name="files">Every file below <c>/m</c>, as <c>PATH:TEXT</c> with blanks between them.</param>
    private static Task<ShellResult> SeesAsync(ReleasedCluster cluster, string service, string files) => Shell.EventuallyAsync(
        $"{files} in {service}",
        () => cluster.Lab.OrchAsync(
            "host1", "exec", service, "/bin/busybox", "find", "/m", "-type", "f", "-exec", "/bin/busybox", "grep", "-H", "^", "{}", "+"),
        seen => seen.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).ToHashSet(StringComparer.Ordinal)
            .SetEquals(files.Split(' ').Select(file => $"/m/{file}")));
}
