namespace Orchestrator.Tests.Integration.Compatibility;

/// <summary>The disks and backups of a released cluster open with all their content. The values are those in <c>cluster.sh</c>.</summary>
/// <remarks>A lab costs more than its assertions, so new content joins one of these tests.</remarks>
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

        await AssertVolumeAsync(cluster, "host2", "backed up\ncopied\nnot copied\n");
        await cluster.ServesAsync("host2", "shop.example", "edition", "second");
        Assert.Contains("Encryption: on", await cluster.OrchAsync("info"), StringComparison.Ordinal);
        await AssertUsersAsync(cluster);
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
        await AssertVolumeAsync(cluster, "host2", "backed up\n");
        Assert.DoesNotContain(cluster.Lab.Hosts, host => Directory.Exists(cluster.At(host, "unreadable")));
    }

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task A_released_standby_takes_over(string version)
    {
        await using var cluster = await ReleasedCluster.CreateAsync(version, hosts: 2);
        await cluster.ReplaceDisksAsync();
        if (cluster.Fixture.HasMediaAndTakeover)
            await ReleasedTakeover.AssertAsync(cluster, () => AssertStandbyAsync(cluster));
        else
            await AssertStandbyAsync(cluster);
    }

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task Released_snapshots_restore_the_swarm_and_its_volume_on_an_empty_host(string version)
    {
        await using var cluster = await ReleasedCluster.CreateAsync(version, hosts: 1);
        using var folder = new ScratchFolder();
        await File.WriteAllTextAsync(folder.At("passphrase"), ReleasedFixture.Passphrase);
        await cluster.UnpackBackupsAsync("host1");
        if (!cluster.Fixture.HasImagesInBackup)
            await cluster.OrchAsync("load", "--input", cluster.Fixture.At(ReleasedFixture.Image));

        (await cluster.Lab.InsideAsync(
            "host1", "orch", "swarm", "restore", "--from", "/run/backups/swarm", "--passphrase-file", folder.At("passphrase"),
            "--advertise-addr", cluster.Lab.Address("host1"))).Succeeded();
        await cluster.OrchAsync("node", "rm", "--force", "host2");
        await cluster.OrchAsync("volume", "restore", "shop_data");
        await cluster.OrchAsync("volume", "abandon", "--force", "shop_log"); // it has no backups

        await AssertVolumeAsync(cluster, "host1", "backed up\n");
        await cluster.ServesAsync("host1", "shop.example", "edition", "second");
        await AssertUsersAsync(cluster);
        if (cluster.Fixture.HasDeploys)
        {
            await ReleasedDeploys.AssertAsync(cluster);
            await ReleasedBooks.AssertStateAsync(cluster);
            await ReleasedBooks.AssertBackupsAsync(cluster);
        }

        if (cluster.Fixture.HasMounts)
            await ReleasedMounts.AssertFilesAsync(cluster);
        if (cluster.Fixture.HasFailoverAndPreview)
        {
            await ReleasedFailover.AssertLayerAsync(cluster, "host1");
            await ReleasedPreview.AssertSuspendedAsync(cluster);
        }

        if (cluster.Fixture.HasMediaAndTakeover)
            await ReleasedMedia.AssertRestoreAsync(cluster);
    }

    /// <summary>The manager starts, and does not reach host2.</summary>
    private static async Task AssertStandbyAsync(ReleasedCluster cluster)
    {
        await cluster.PowerOnAsync("host1");

        // Only a node that stays away keeps its key: each boot makes a new one.
        const string Format = "{{.Status.State}} {{.WireGuardAddr}},{{.Description.WireGuard.Current.PublicKey}}";
        await Shell.EventuallyAsync(
            "the lost primary", () => cluster.Lab.OrchAsync("host1", "node", "inspect", "--format", Format, "host2"),
            node => node.Output.Trim() == $"down {cluster.Fixture.Id("wireguard")}");
        await cluster.OrchAsync("volume", "promote", "shop_data"); // the copy is years old

        await AssertVolumeAsync(cluster, "host1", "backed up\ncopied\n");
        Assert.Equal("backed up\ncopied\n", await File.ReadAllTextAsync(cluster.At("host1", "volumes/shop_log/_data/rows")));
        if (cluster.Fixture.HasMounts)
            await ReleasedMounts.AssertStandbyAsync(cluster);
    }

    private static async Task AssertVolumeAsync(ReleasedCluster cluster, string primary, string rows)
    {
        await cluster.ServesAsync("host1", "db.test", "rows", rows);
        var data = cluster.At(primary, "volumes/shop_data/_data");
        Assert.Equal(Enumerable.Range(1, 3000).Select(number => $"{number}"), await File.ReadAllLinesAsync($"{data}/base/table"));
        Assert.Equal("999:998 640 2\n", (await Shell.RunAsync("stat", ["-c", "%u:%g %a %h", $"{data}/hard"])).Output);
        Assert.Equal("base/table", new FileInfo($"{data}/soft").LinkTarget);
    }

    private static async Task AssertUsersAsync(ReleasedCluster cluster)
    {
        Task<ShellResult> LabelAsync(string role) =>
            cluster.RunAsUserAsync(role, "service", "update", "--detach", "--label-add", "a=b", "shop_web");

        await Shell.EventuallyAsync(
            "the history, read by the viewer",
            () => cluster.RunAsUserAsync("viewer", "service", "history", "--format", "{{.Version}}", "shop_web"),
            history => history.Output == "2\n1\n");
        Assert.Contains("viewer", (await LabelAsync("viewer")).Error, StringComparison.Ordinal);
        Assert.Contains("orch user update ci --grant-add bind", (await LabelAsync("deployer")).Error, StringComparison.Ordinal);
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
