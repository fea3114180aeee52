namespace Orchestrator.Tests.Integration.Compatibility;

/// <summary>The repositories of a released cluster can be restored.</summary>
public sealed class ReleasedRestoreTests
{
    public static TheoryData<string> Versions => ReleasedFixture.Versions(ReleasedCluster.Backups);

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

        await ReleasedShop.AssertVolumeAsync(cluster, "host1", "backed up\n");
        await cluster.ServesAsync("host1", "shop.example", "edition", "second");
        await ReleasedShop.AssertUsersAsync(cluster);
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
}
