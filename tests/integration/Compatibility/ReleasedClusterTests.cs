namespace Orchestrator.Tests.Integration.Compatibility;

/// <summary>The disks of a released cluster open with all their content. The values are those in <c>cluster.sh</c>.</summary>
/// <remarks>A lab costs more than its assertions, so new content joins this test, the standby's or the restore's.</remarks>
public sealed class ReleasedClusterTests
{
    public static TheoryData<string> Versions => ReleasedFixture.Versions(ReleasedCluster.Backups);

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task A_released_cluster_goes_on_with_all_its_content(string version)
    {
        await using var cluster = await ReleasedCluster.CreateAsync(version, hosts: 2);
        await cluster.ReplaceDisksAsync();
        await cluster.PowerOnAsync("host2"); // first, so that the manager finds the primary in time
        await cluster.PowerOnAsync("host1");

        await ReleasedShop.AssertVolumeAsync(cluster, "host2", "backed up\ncopied\nnot copied\n");
        await cluster.ServesAsync("host2", "shop.example", "edition", "second");
        Assert.Contains("Encryption: on", await cluster.OrchAsync("info"), StringComparison.Ordinal);
        await ReleasedShop.AssertUsersAsync(cluster);
        await AssertScheduleAsync(cluster);
        if (cluster.Fixture.HasMounts)
        {
            await ReleasedRecords.AssertAsync(cluster);
            await ReleasedMounts.AssertAsync(cluster);
        }

        if (cluster.Fixture.HasDeploys)
        {
            await ReleasedDeploys.AssertAsync(cluster);
            await ReleasedBooks.AssertStateAsync(cluster);
            await ReleasedBooks.AssertWorkerAsync(cluster);
        }

        if (cluster.Fixture.HasFailoverAndPreview)
            await Task.WhenAll(ReleasedFailover.AssertAsync(cluster), ReleasedPreview.AssertAsync(cluster));
        if (cluster.Fixture.HasMediaAndTakeover)
            await ReleasedMedia.AssertAsync(cluster);

        await cluster.OrchAsync("stack", "rollback", "--to", "1", "shop");
        await cluster.ServesAsync("host2", "shop.example", "edition", "first");
        foreach (var volume in (string[])["shop_data", "shop_log"])
        {
            await Shell.EventuallyAsync(
                "the next copy onto the released replica",
                () => Shell.RunAsync("cat", [cluster.At("host1", $"volumes/.owned/{volume}/replica/data/rows")]),
                rows => rows.Output == "backed up\ncopied\nnot copied\n");
        }

        await cluster.OrchAsync("volume", "backup", "shop_data");
        await cluster.OrchAsync("volume", "restore", "shop_data", cluster.Fixture.Id("snapshot"));
        await ReleasedShop.AssertVolumeAsync(cluster, "host2", "backed up\n");
        Assert.DoesNotContain(cluster.Lab.Hosts, host => Directory.Exists(cluster.At(host, "unreadable")));
    }

    /// <summary>The stored run has its log, and the last time that has passed since then runs late.</summary>
    private static async Task AssertScheduleAsync(ReleasedCluster cluster)
    {
        Assert.Contains("reported", await cluster.OrchAsync("service", "logs", "--run", "1", "shop_report"), StringComparison.Ordinal);
        await Shell.EventuallyAsync(
            "the stored run and a scheduled one", () => cluster.OrchAsync("service", "runs", "--format", "{{.State}}", "shop_report"),
            runs => runs.Split('\n').Count(state => state == "succeeded") >= 2);
    }
}
