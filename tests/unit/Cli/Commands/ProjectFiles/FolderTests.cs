using System.Diagnostics;
using Orchestrator.Cli.Commands.ProjectFiles;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.ProjectFiles;

namespace Orchestrator.Tests.Unit.Cli.Commands.ProjectFiles;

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
            Folder ./data/db is stored in the volume app_data-db: 1 file uploaded (1B)
            Folder ./logs is stored in the volume app_logs: it starts empty
            File ./web.conf is deployed read-only: 1 file uploaded (4B)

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
        Assert.Equal(
            "Folder ./site is stored in the volume app_site: 1 file uploaded (2B), 1 deleted\n  uploaded: b\n  deleted: c\n",
            await DeployAsync(Site));
        Assert.Equal(["a=1", "b=22"], await FilesOfAsync(MountsOf("web")[0]));
    }

    [Fact]
    public async Task A_deploy_keeps_the_hashes_and_the_next_one_reads_only_a_file_that_was_written_even_with_its_old_size_and_time()
    {
        var (modified, cache) = (new DateTime(2020, 1, 1, 0, 0, 0, 123, DateTimeKind.Utc), ("XDG_CACHE_HOME", At("cache")));
        var stored = HashCacheFile.For(new Dictionary<string, string> { ["XDG_CACHE_HOME"] = At("cache") }, At("site"))!;
        Time = new LaterClock();
        Edit('1', modified);
        await DeployAsync(Site, cache);
        var (path, first) = Assert.Single(stored.Read());
        Edit('2', modified);
        Assert.Contains("uploaded: large", await DeployAsync(Site, cache), StringComparison.Ordinal);
        Edit('2', modified.AddDays(1));
        Assert.Equal("", await DeployAsync(Site, cache));

        // A file that is read has the cluster's hash, so only a deploy that believes the planted one uploads it.
        stored.Write([(path, stored.Read()[path] with { Content = first.Content })]);
        Assert.Contains("uploaded: large", await DeployAsync(Site, cache), StringComparison.Ordinal);

        void Edit(char content, DateTime time)
        {
            Write("site/large", new(content, 5 << 20));
            File.SetLastWriteTimeUtc(At("site/large"), time);
        }
    }

    [Theory]
    [InlineData("['./site:/site', '/site/lib']", "page=1")]
    [InlineData("['./site/other:/other']", "page=1")]
    [InlineData("['./site:/site']", "lib/a/file=1 page=1")]
    [InlineData("['./site/lib/a:/a']", "lib/a/file=1 page=1")]
    public async Task A_directory_is_not_sent_if_a_mount_hides_it_from_every_service(string ofWorker, string sent)
    {
        Write("site/page", "1");
        Write("site/lib/a/file", "1");
        await DeployAsync($$"""
            services:
              web: {image: web, volumes: ['./site:/site/', 'lib:/site/lib']}
              worker: {image: web, volumes: {{ofWorker}}}
            volumes: {lib: }
            """);
        Assert.Equal(sent, string.Join(' ', await FilesOfAsync(MountsOf("web")[0])));
    }

    [Fact]
    public async Task A_new_mount_deletes_none_of_the_files_that_it_hides()
    {
        Write("site/lib/file", "1");
        await DeployAsync(Site);
        await DeployAsync("services: {web: {image: web, volumes: ['./site:/site', {type: tmpfs, target: /site/lib}]}}");
        Assert.Equal(["lib/file=1"], await FilesOfAsync(MountsOf("web")[0]));
    }

    [Fact]
    public async Task A_folder_that_was_missing_at_first_gets_files_until_the_application_writes_there()
    {
        await DeployAsync(Site);
        Write("site/a", "1");
        await DeployAsync(Site);

        Nodes[0] = Nodes[0] with { Volumes = [new("app_site") { HasContent = true, Writes = new() { Beside = ["db"] } }] };
        Write("site/db", "test\0data");
        Assert.Contains("changes to ./site/db are not uploaded", await DeployAsync(Site), StringComparison.Ordinal);
        Assert.Equal(["a=1"], await FilesOfAsync(MountsOf("web")[0]));
    }

    [Fact]
    public async Task After_a_local_run_the_advice_names_the_code_and_not_the_database()
    {
        Write("site/app.py", "1");
        await DeployAsync(Site);
        Write("site/app.db", "\0");
        Write("site/app.py", "2");

        var writes = new FolderWrites { Conflicts = ["app.db"], Beside = ["app.db", "app.py"] };
        Nodes[0] = Nodes[0] with { Volumes = [new("app_site") { HasContent = true, Writes = writes }] };
        Assert.Contains("{sync: [app.py]}", await DeployAsync(Site), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_edit_of_code_beside_a_write_is_sent_only_if_the_node_responds()
    {
        Write("site/a", "1");
        await DeployAsync(Site);
        Write("site/a", "2");

        Nodes[0] = Nodes[0] with { Problem = "it does not respond" };
        Assert.Contains("changes to ./site/a are not uploaded", await DeployAsync(Site), StringComparison.Ordinal);
        Nodes[0] = Nodes[0] with { Problem = null, Volumes = [new("app_site") { HasContent = true, Writes = new() { Beside = ["a"] } }] };
        await DeployAsync(Site);
        Assert.Equal(["a=2"], await FilesOfAsync(MountsOf("web")[0]));
    }

    [Theory]
    [InlineData("{}", "1", true)]
    [InlineData("{sync: []}", "1", false)]
    [InlineData("{sync: [lib/vendor]}", "2", false)]
    [InlineData("{sync: [.]}", "2", false)]
    public async Task An_edit_that_Git_ignores_is_sent_or_named_unless_the_file_says_otherwise(string keys, string content, bool warns)
    {
        var compose = $"services: {{web: {{image: web, volumes: [{{type: bind, source: ./site, target: /site, x-orch: {keys}}}]}}}}";
        Write(".gitignore", "lib\n");
        Write("site/page", "1");
        Write("site/lib/vendor/a", "1");
        await CommitAsync();
        await DeployAsync(compose);
        Assert.Equal("", await DeployAsync(compose));

        Write("site/lib/vendor/a", "2");
        Assert.Equal(warns, (await DeployAsync(compose)).Contains("WARNING: changes to ./site/lib are", StringComparison.Ordinal));
        Assert.Equal([$"lib/vendor/a={content}", "page=1"], await FilesOfAsync(MountsOf("web")[0]));
    }

    [Theory]
    [InlineData("", "tracked untracked", "untracked=1")]
    [InlineData("site/*", "tracked untracked", "tracked=1 untracked=1")]
    [InlineData("", "untracked", "tracked=1 untracked=1")]
    public async Task A_checkout_deletes_only_what_Git_has_tracked_and_does_not_ignore(string ignored, string deleted, string left)
    {
        Write("site/tracked", "1");
        await CommitAsync();
        Write("site/untracked", "1");
        await DeployAsync(Site);

        Array.ForEach(deleted.Split(' '), name => File.Delete(At($"site/{name}")));
        Write(".gitignore", ignored);
        await CommitAsync();
        await DeployAsync(Site);
        Assert.Equal(left, string.Join(' ', await FilesOfAsync(MountsOf("web")[0])));
    }

    [Theory]
    [InlineData("git checkout -q HEAD~", "")]
    [InlineData("git reset -q --hard HEAD~", "")]
    [InlineData("git checkout -q HEAD~", ":ro")]
    public async Task An_older_commit_without_the_folder_deletes_the_tracked_files(string script, string mode)
    {
        await CommitPluginAsync(Site.Replace(":/site", $":/site{mode}", StringComparison.Ordinal));
        await GitAsync(script);
        var output = await DeployAsync(Site.Replace(":/site", $":/site{mode}", StringComparison.Ordinal));
        Assert.Contains("1 deleted", output, StringComparison.Ordinal);
        Assert.Empty(await FilesOfAsync(MountsOf("web")[0]));
    }

    [Fact]
    public async Task A_repository_that_never_had_the_folder_names_its_tracked_files_until_it_has_the_folder()
    {
        await CommitPluginAsync(Site);
        await GitAsync("rm -rf .git site");
        await CommitAsync();
        Assert.Contains("WARNING: the services keep ./site/plugins/broken", await DeployAsync(Site), StringComparison.Ordinal);
        Assert.Equal(["plugins/broken=1"], await FilesOfAsync(MountsOf("web")[0]));

        Write("site/.gitkeep", "");
        await CommitAsync();
        await DeployAsync(Site);
        Assert.Equal([".gitkeep="], await FilesOfAsync(MountsOf("web")[0]));
    }

    [Theory]
    [InlineData("read_only: true")]
    [InlineData("x-orch: {sync: [.env]}")]
    public async Task A_checkout_without_an_ignored_file_that_follows_it_is_refused(string keys)
    {
        var compose = $"services: {{web: {{image: web, volumes: [{{type: bind, source: ./site, target: /site, {keys}}}]}}}}";
        Write(".gitignore", ".env");
        Write("site/page", "1");
        Write("site/.env", "1");
        await CommitAsync();
        await DeployAsync(compose);
        File.Delete(At("site/.env"));
        Assert.Matches(@"\./site/\.env.*\n.*--accept FileMissing", (await TryAsync(compose)).Error);
    }

    [Fact]
    public async Task A_folder_that_has_become_a_part_of_another_keeps_its_volume_and_the_deploy_says_so()
    {
        await DeployAsync("services: {web: {image: web, volumes: ['./site/up:/site/up']}}");
        Assert.Contains("Folder ./site/up stays the volume app_site-up", await DeployAsync(Site), StringComparison.Ordinal);
        Assert.Equal(["/site=volume:app_site", "/site/up=volume:app_site-up"], Describe("web"));
    }

    [Fact]
    public async Task A_repository_that_Git_refuses_sends_no_untracked_file()
    {
        Write("site/a", "1");
        await DeployAsync(Site);
        Write(".git", "gitdir: nowhere");
        Write("site/db", "test data");
        Assert.Contains("Git cannot list the ignored files in ./site", (await TryAsync(Site)).Error, StringComparison.Ordinal);
        Assert.Equal(1, Uploads);
    }

    [Fact]
    public async Task An_edit_updates_only_the_services_that_mount_its_part()
    {
        const string Compose = "services: {web: {image: web, volumes: ['./site:/site']}, db: {image: web, volumes: ['./site/db:/db']}}";
        Write("site/db/conf", "1");
        await DeployAsync(Compose);
        var first = PathMounts.ImageOf(MountsOf("db")[0]);
        foreach (var text in new[] { "1", "2", "2" })
        {
            Write("site/readme", text);
            await DeployAsync(Compose);
            Assert.Equal(first, PathMounts.ImageOf(MountsOf("db")[0]));
        }

        Write("site/db/conf", "2");
        await DeployAsync(Compose);
        Assert.Equal(["db/conf=2", "readme=2"], await FilesOfAsync(MountsOf("db")[0]));
    }

    [Theory]
    [InlineData("type: bind, source: ./a, x-orch: {sync: [../b]}", "expected a path inside the source")]
    [InlineData("type: volume, x-orch: {sync: []}", "x-orch.sync applies only to bind mounts")]
    [InlineData("type: volume, x-orch: {moved_from: ./a}", "give the volume a name")]
    [InlineData("type: tmpfs, x-orch: {shared: true}", "a mount of type tmpfs does not support x-orch")]
    public async Task A_key_that_cannot_work_on_its_mount_is_refused(string mount, string words) => Assert.Matches(
        $"compose.yml:1:.*{words}", (await TryAsync($"services: {{web: {{image: web, volumes: [{{target: /a, {mount}}}]}}}}")).Error);

    [Fact]
    public async Task What_Git_ignores_is_sent_once_and_a_checkout_without_it_deletes_nothing()
    {
        Write(".gitignore", "*.db\n");
        Write("site/page", "1");
        Write("site/site.db", "rows");
        await CommitAsync();
        Accepted = "DatabaseUploaded";
        await DeployAsync(Site);
        Write("site/page", "2");
        Write("site/site.db", "test data");
        await DeployAsync(Site);
        Assert.Equal(["page=2", "site.db=rows"], await FilesOfAsync(MountsOf("web")[0]));

        File.Delete(At("site/site.db"));
        Assert.Equal(("", 2), (await DeployAsync(Site), Uploads));
    }

    [Fact]
    public async Task The_deploy_fails_with_both_choices_if_the_application_has_changed_an_edited_file()
    {
        Write("site/a", "1");
        await CommitAsync();
        await DeployAsync(Site);
        var image = PathMounts.ImageOf(MountsOf("web")[0]);
        Nodes[0] = Nodes[0] with { Volumes = [new("app_site") { HasContent = true, Image = image, Conflicts = ["a"] }] };
        Write("site/a", "2");
        var ran = await TryAsync(Site);
        Assert.Equal(1, ran.Code);
        Assert.Matches(@"has changed a in the volume app_site.*\n.*volume cp app_site:/a \S+/site/a\n.*/site/a app_site:/a", ran.Error);

        Nodes[1] = Nodes[1] with { Volumes = [new("app_site") { HasContent = true, Writes = new() { Conflicts = ["a"] } }] };
        Assert.Contains("orch volume cp --node host-b app_site:/a", (await TryAsync(Site)).Error, StringComparison.Ordinal);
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
        Assert.Contains("compose.yml:6:9: ./bad cannot be uploaded", ran.Error, StringComparison.Ordinal);
        Assert.Contains("compose.yml:7:9: ./missing does not exist on this machine or on any node", ran.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("../")]
    [InlineData("./link")]
    public async Task A_watched_branch_sends_nothing_from_outside_its_files(string source)
    {
        Directory.CreateSymbolicLink(At("link"), "/etc");
        var ran = await TryAsync($"services: {{web: {{image: web, volumes: ['{source}:/x:ro']}}}}", (ProjectPath.ConfineVariable, "1"));
        Assert.Equal((1, 0), (ran.Code, Uploads));
        Assert.Contains("is outside the branch's files", ran.Error, StringComparison.Ordinal);
    }

    /// <summary>Deploys a commit that adds the folder's only file.</summary>
    private async Task CommitPluginAsync(string compose)
    {
        Write("readme", "1");
        await CommitAsync();
        Write("site/plugins/broken", "1");
        await CommitAsync();
        await DeployAsync(compose);
    }

    private Task CommitAsync() =>
        GitAsync("git init -q; git add -A; git -c user.name=test -c user.email=test@example.invalid commit -qm change");

    private async Task GitAsync(string script)
    {
        using var git = Process.Start("env", ["-C", At(""), "GIT_CONFIG_GLOBAL=/dev/null", "sh", "-ec", script]);
        await git.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.Equal(0, git.ExitCode);
    }

    /// <summary>For this clock, no file has changed just before the scan.</summary>
    private sealed class LaterClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => System.GetUtcNow().AddMinutes(1);
    }
}
