using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Tests.Acceptance.Manual;

/// <summary>Runs the commands of the README as they are written. A class of its own runs beside the guide's long test.</summary>
public sealed class ReadmeTests(ITestOutputHelper output)
{
    private const string Url = "https://blog.shop.example", Text = "Written before the power cut.";

    private static readonly string Picture = Checkout.At("docs/images/dashboard.png");

    [Fact]
    public async Task The_readme_gives_a_WordPress_with_HTTPS_that_survives_the_loss_of_its_node_and_a_demo_that_leaves_nothing()
    {
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(3, "--subnet", ReaderLab.Subnet, "--apart", "--no-firewall");
        var reader = new ReaderLab(lab, work);
        await reader.PrepareAsync("mariadb:10.11", "wordpress:6");
        var workstation = reader.Workstation;
        await workstation.RunAsync("sh -c 'mkdir lib && mount --bind lib /var/lib'"); // a data root cannot be on an overlay

        Assert.Matches("GET .* -> Hello", await reader.FollowAsync("README.md", "clone", await reader.MakeReleaseAsync()));
        await workstation.RunAsync("clone/orch demo down");
        Assert.False(Path.Exists(work.At("lib/orch-demo")));

        var site = new WordPressSite(workstation.With("curl"), Url, work);
        await site.InstallAsync();
        var (post, upload) = (await site.PublishAsync(Text), await site.UploadAsync(Picture));
        output.WriteLine($"installed WordPress, and wrote {post} and {upload}");

        output.WriteLine(await workstation.RunAsync("env -C clone orch stack deploy blog"));
        await site.ShowsAsync(post, Text);
        await site.ServesAsync(upload, Picture);

        var survivor = await LoseDataNodeAsync(lab);
        site = site with { Browser = site.Browser.With($"--connect-to ::{survivor}:") };
        await site.ShowsAsync(post, Text);
        await site.ServesAsync(upload, Picture);
        await site.ShowsAsync(await site.PublishAsync("Written after it."), "Written after it.");
        output.WriteLine($"{survivor} serves the post and the upload, and the old login writes a new post");
        output.WriteLine(await lab.Orch(survivor).RunAsync("volume ls"));
    }

    /// <summary>Cuts the power of the node with both volumes, when their standby copies have every write. Returns another node.</summary>
    private async Task<string> LoseDataNodeAsync(LabCluster lab)
    {
        // Three nodes survive the loss of only one, and the scheduler is free to put the volumes on two.
        var volumes = await ListVolumesAsync(lab);
        var lost = HostOf(volumes[0]);
        if (HostOf(volumes[1]) != lost)
            await lab.Orch().RunAsync($"volume move {volumes[1].Volume.Name} {lost}");

        var now = TimeProvider.System.GetUtcNow();
        await Wait.UntilAsync(async () => Assert.All(await ListVolumesAsync(lab), one =>
            Assert.True(HostOf(one) == lost && one.Volume.NewestStandbyTime() > now, $"{one.Volume.Name} has no new standby copy")));
        output.WriteLine($"{await lab.Orch().RunAsync("volume ls")}\ncutting the power of {lost}");
        await lab.PowerOffAsync(lost);
        return lab.Hosts.First(host => host != lost);
    }

    private static async Task<IReadOnlyList<VolumeOverview>> ListVolumesAsync(LabCluster lab)
    {
        var volumes = await lab.ListAsync<VolumeOverview>("host1", "/orch/volumes");
        Assert.Equal(["blog_db", "blog_html"], volumes.Select(one => one.Volume.Name).Order(StringComparer.Ordinal));
        return volumes;
    }

    private static string HostOf(VolumeOverview overview) => overview.Names[overview.Volume.Primary.Value];
}
