namespace Orchestrator.Tests.Acceptance.Manual;

/// <summary>Runs the commands of the README as they are written. A class of its own runs beside the guide's long test.</summary>
public sealed class ReadmeTests
{
    [Fact]
    public async Task The_readme_gives_a_site_with_HTTPS_a_standby_copy_and_a_demo_that_leaves_nothing()
    {
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(3, "--subnet", ReaderLab.Subnet, "--apart", "--no-firewall");
        var reader = new ReaderLab(lab, work);
        await reader.PrepareAsync("mariadb:10.11", "wordpress:6");
        await reader.Workstation.RunAsync("sh -c 'mkdir lib && mount --bind lib /var/lib'"); // a data root cannot be on an overlay

        Assert.Matches("GET .* -> Hello", await reader.FollowAsync("README.md", "clone", await reader.MakeReleaseAsync()));

        await lab.Orch().EventuallyAsync("service ls --format {{.Replicas}}", "^1/1\n1/1$");
        await reader.Workstation.EventuallyAsync("curl -fsSL https://blog.shop.example/", "<title>WordPress");
        await lab.Orch().EventuallyAsync("volume ls", "blog_db [^\n]* 1/1.*blog_html [^\n]* 1/1");
        await reader.Workstation.RunAsync("clone/orch demo down");
        Assert.False(Path.Exists(work.At("lib/orch-demo")));
    }
}
