namespace Orchestrator.Tests.Acceptance.Manual;

/// <summary>Runs the guide's pages that have a folder of their own. With three nodes, replicas could leave their files.</summary>
public sealed class FolderPageTests
{
    [Fact]
    public async Task The_guide_keeps_replicas_with_their_uploads_and_runs_WordPress_from_its_own_folder()
    {
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(3, "--subnet", ReaderLab.Subnet, "--apart", "--no-firewall");
        var reader = new ReaderLab(lab, work);
        await reader.PrepareAsync("mariadb:10.11", "python:3.13-slim", "redis:7", "wordpress:6");
        var (release, workstation) = (await reader.MakeReleaseAsync(), reader.Workstation);
        await reader.FollowGuideAsync(release);
        await workstation.RunAsync($"env {release} orch setup --yes --name host1 root@node2.shop.example root@node3.shop.example");

        var files = await reader.FollowAsync("docs/guide/files.md", "/var/root", release);
        await reader.FollowAsync("docs/guide/other-apps.md", "/var/root", release);

        Assert.Matches(@"photos_web\.1 (host\d)\nphotos_web\.2 \1\nphotos_web\.3 \1\n", files);
        await workstation.ShowsAsync("sh -c 'cat ~/all-uploads/*.txt'", "^a cat\na dog$");
        await workstation.ShowsAsync("tail -1 /var/root/blog.sql", "^-- Dump completed");
        await workstation.EventuallyAsync("orch volume ls", "blog_db [^\n]* 1/1.*blog_html [^\n]* 1/1");
    }
}
