using System.Diagnostics;
using Orchestrator.Shared.Model.Paths;

namespace Orchestrator.Tests.Unit.Cli.Commands.Stacks.Mounts;

/// <summary>The paths that travel with a deploy.</summary>
public sealed class FolderTests : MountScene
{
    private const string Site = "services: {web: {image: web, volumes: ['./site:/site']}}";

    [Fact]
    public async Task A_path_that_nobody_writes_is_of_the_version_and_any_other_is_a_volume()
    {
        Write("web.conf", "conf");
        Write("data/db/rows", "1");
        var output = await DeployAsync("""
            x-orch: {dialect: compose}
            services:
              web: {image: web, volumes: ['./web.conf:/etc/web.conf:ro', './data/db:/db:ro', './logs:/logs']}
              db: {image: web, volumes: ['./data/db:/db']}
            """);
        Assert.Equal(["/etc/web.conf=files:web.conf", "/db=volume:app_data-db", "/logs=volume:app_logs"], Describe("web"));
        Assert.Equal(["web.conf=conf"], await FilesOfAsync(MountsOf("web")[0]));
        Assert.Equal(
            """
            Folder ./data/db is the volume app_data-db: 1 file sent (1B)
            Folder ./logs is the volume app_logs: it begins empty
            File ./web.conf is a part of the version: 1 file sent (4B)

            """, output);
    }

    [Fact]
    public async Task Paths_inside_each_other_show_the_same_files_to_all_services()
    {
        Write("data/a/file", "a");
        Write("src/main", "main");
        await DeployAsync("""
            services:
              all: {image: web, volumes: ['./data:/data', './src:/src:ro']}
              part: {image: web, volumes: ['./data/a:/a', './src/cache:/cache']}
            """);
        Assert.Equal(["/data=volume:app_data", "/src=files:", "/src/cache=volume:app_src-cache"], Describe("all"));
        Assert.Equal(["/a=volume:app_data/a", "/cache=volume:app_src-cache"], Describe("part"));
    }

    [Fact]
    public async Task Only_an_edit_is_sent_and_another_time_or_umask_is_none()
    {
        Write("site/a", "1");
        Write("site/b", "2");
        Write("site/c", "3");
        await DeployAsync(Site);
        File.SetLastWriteTimeUtc(At("site/a"), DateTime.UnixEpoch);
        File.SetUnixFileMode(At("site/a"), File.GetUnixFileMode(At("site/a")) ^ UnixFileMode.GroupWrite);
        Assert.Equal(("", 1), (await DeployAsync(Site), Uploads));

        Write("site/b", "22");
        File.Delete(At("site/c"));
        Assert.Equal("Folder ./site is the volume app_site: 1 file sent (2B), 1 deleted\n", await DeployAsync(Site));
        Assert.Equal(["a=1", "b=22"], await FilesOfAsync(MountsOf("web")[0]));
    }

    [Fact]
    public async Task A_folder_that_was_missing_at_first_never_gets_a_laptop_s_data()
    {
        await DeployAsync(Site);
        Write("site/db", "test data");
        Assert.Contains("./site is not sent again", await DeployAsync(Site), StringComparison.Ordinal);
        Assert.Empty(await FilesOfAsync(MountsOf("web")[0]));
    }

    [Fact]
    public async Task What_Git_ignores_is_sent_once_and_a_checkout_without_it_deletes_nothing()
    {
        Write(".gitignore", "*.db\n");
        Write("site/page", "1");
        Write("site/site.db", "rows");
        using (var git = Process.Start("git", ["init", "--quiet", At("")]))
            await git.WaitForExitAsync(TestContext.Current.CancellationToken);
        await DeployAsync(Site);
        Write("site/page", "2");
        Write("site/site.db", "test data");
        await DeployAsync(Site);
        Assert.Equal(["page=2", "site.db=rows"], await FilesOfAsync(MountsOf("web")[0]));

        File.Delete(At("site/site.db"));
        Assert.Equal(("", 2), (await DeployAsync(Site), Uploads));
    }

    [Fact]
    public async Task Nothing_of_a_folder_is_sent_if_the_application_has_changed_an_edited_file()
    {
        Write("site/a", "1");
        await DeployAsync(Site);
        var image = PathMounts.ImageOf(MountsOf("web")[0]);
        Nodes[0] = Nodes[0] with { Volumes = [new("app_site") { HasContent = true, Image = image, Conflicts = ["a"] }] };
        Write("site/a", "2");
        Assert.Contains("the application has changed a in the volume app_site", await DeployAsync(Site), StringComparison.Ordinal);
        Assert.Equal((image, 1), (PathMounts.ImageOf(MountsOf("web")[0]), Uploads));
    }

    [Fact]
    public async Task Paths_that_cannot_work_refuse_the_deploy_before_anything_is_sent()
    {
        Write("site/a", "1");
        Write("bad/.wh.file", "");
        var ran = await TryAsync("""
            services:
              web:
                image: web
                volumes:
                  - ./site:/site
                  - ./bad:/bad:ro
                  - {type: bind, source: ./missing, target: /missing, read_only: true}
            """);
        Assert.Equal((1, 0, 0), (ran.Code, Uploads, Spec.Services.Count));
        Assert.Contains("compose.yml:6:9: ./bad cannot be sent", ran.Error, StringComparison.Ordinal);
        Assert.Contains("compose.yml:7:9: ./missing exists neither here nor on a node", ran.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("../")]
    [InlineData("./link")]
    public async Task A_watched_branch_sends_nothing_from_outside_its_files(string source)
    {
        Directory.CreateSymbolicLink(At("link"), "/etc");
        var ran = await TryAsync($"services: {{web: {{image: web, volumes: ['{source}:/x:ro']}}}}", (ProjectPath.ConfineVariable, "1"));
        Assert.Equal((1, 0), (ran.Code, Uploads));
        Assert.Contains("is outside of the branch's files", ran.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_path_travels_while_a_node_runs_an_older_release()
    {
        OutdatedNodes = "host-b";
        Assert.Contains("needs orch 0.13.0 on every node: upgrade host-b first", await DeployAsync(Site), StringComparison.Ordinal);
        Assert.Equal([$"/site=bind:{At("site")}"], Describe("web"));
    }
}
