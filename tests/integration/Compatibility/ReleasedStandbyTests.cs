namespace Orchestrator.Tests.Integration.Compatibility;

/// <summary>The standby copies of a released cluster can be promoted.</summary>
public sealed class ReleasedStandbyTests
{
    public static TheoryData<string> Versions => ReleasedFixture.Versions(ReleasedCluster.Backups);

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

        await ReleasedShop.AssertVolumeAsync(cluster, "host1", "backed up\ncopied\n");
        Assert.Equal("backed up\ncopied\n", await File.ReadAllTextAsync(cluster.At("host1", "volumes/shop_log/_data/rows")));
        if (cluster.Fixture.HasMounts)
            await ReleasedMounts.AssertStandbyAsync(cluster);
    }
}
