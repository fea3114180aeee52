using Orchestrator.Tests.Acceptance.Apps;

namespace Orchestrator.Tests.Acceptance.Watches;

/// <summary>Watched branches on a Git server with LFS, which runs outside of the cluster.</summary>
public sealed class StackWatchTests
{
    private const string Address = "192.168.200.1", Server = $"http://{Address}:8418";

    private const string Repositories = $$"""
        git init -q -b main theme; cd theme; git lfs install --local; git lfs track '*.png'
        head -c 3000 /dev/urandom >back.png; git add .; git commit -qm theme; cd ..
        git init -q -b main shop; cd shop; git lfs install --local; git lfs track '*.png'
        mkdir site deploy; head -c 5000 /dev/urandom >site/logo.png; git submodule -q add ../theme site/theme
        git config -f .gitmodules submodule.site/theme.url ../theme.git
        printf 'FROM busybox:latest\nCOPY site/logo.png /\n' >Dockerfile
        echo 'services: {web: {build: .., init: true, command: [sleep, 1d], volumes: [../site:/site]} }' >deploy/compose.yml
        echo 'services: {web: {deploy: {update_config: {monitor: 1s} } } }' >deploy/compose.override.yml
        git add .; git commit -qm shop; cd ..
        git init -q -b main --object-format=sha256 new; cd new; echo 'FROM busybox:latest' >Dockerfile
        echo 'services: {web: { {{AppFolder.Idle}}, deploy: {update_config: {monitor: 1s} } } }' >stack.yml
        git add .; git commit -qm new
        """;

    [Fact]
    public async Task A_folder_is_deployed_at_each_commit_with_its_LFS_files_and_submodules_or_not_at_all()
    {
        const string Sizes = "exec shop_web stat -c %s /logo.png /site/logo.png /site/theme/back.png";
        await using var lab = await ServeAsync();
        var orch = lab.Orch();
        await orch.RunAsync($"stack watch {Server}/shop.git#main:deploy shop");
        await orch.RunAsync($"stack watch {Server}/new.git#main logs");
        await EndsAsync(lab, "shop", "deployed", "Reading compose.yml and compose.override.yml.*Building shop_web");
        Assert.Equal("5000\n5000\n3000", await orch.RunAsync(Sizes));
        await EndsAsync(lab, "logs", "deployed", "Creating service logs_web");
        await orch.RunAsync($"build -t new {Server}/new.git");

        await GitAsync(lab, "cd shop; head -c 6000 /dev/urandom >site/logo.png; git commit -qam logo");
        await EndsAsync(lab, "shop", "deployed", "1 file uploaded");
        Assert.Equal("6000\n6000\n3000", await orch.RunAsync(Sizes));

        // git commit would read a file that is as new as the index again, and its filter would store the object again.
        await GitAsync(lab, "cd shop; rm -r .git/lfs/objects; git update-ref HEAD $(git commit-tree -p HEAD -m lost HEAD:)");
        await EndsAsync(lab, "shop", "failed to fetch", "git lfs of .* failed: .*Object does not exist");
        await orch.RunAsync("stack watch rm shop logs");
        Assert.Equal("6000\n6000\n3000", await orch.RunAsync(Sizes));
    }

    [Fact]
    public async Task A_manager_without_git_lfs_fails_only_for_a_folder_with_pointers()
    {
        await using var lab = await ServeAsync();
        await GitAsync(lab, """
            cp -rs /usr/bin .; rm bin/git-lfs
            cd shop; echo 'FROM busybox:latest' >deploy/Dockerfile; git add .; git commit -qm image
            """);
        await new CommandRunner([.. lab.Command("restart", "host1")]).WithVariable("PATH", $"{lab.Root}/git/bin").RunAsync("");
        await lab.Orch().EventuallyAsync($"stack watch {Server}/shop.git#main:deploy shop");
        await lab.Orch().RunAsync($"build watch --name image --tag image {Server}/shop.git#main:deploy");
        await EndsAsync(lab, "shop", "failed to fetch", "site/logo.png is stored in Git LFS: install the program git-lfs");
        await lab.Orch().EventuallyAsync("build watch ls", "image +built");
    }

    private static async Task<LabCluster> ServeAsync()
    {
        var lab = await LabCluster.UpAsync(1);
        try
        {
            Directory.CreateDirectory($"{lab.Root}/git");
            await GitAsync(lab, Repositories);
            var script = Checkout.At("tests/acceptance/Watches/git_server.py");
            await lab.Inside("switch").SpawnAsync($"python3 {script} {lab.Root}/git {Address}");
            await lab.Inside("host1").EventuallyAsync($"git ls-remote {Server}/shop.git");
            return lab;
        }
        catch
        {
            await lab.DisposeAsync();
            throw;
        }
    }

    private static Task<string> GitAsync(LabCluster lab, string script) => CommandRunner.Machine.WithInput($"""
        cd {lab.Root}/git; export HOME=$PWD GIT_ALLOW_PROTOCOL=file GIT_AUTHOR_NAME=dev GIT_COMMITTER_NAME=dev EMAIL=dev@shop.example
        {script}
        """).RunAsync("sh -e");

    /// <summary>Waits until the watch has handled the newest commit of its repository.</summary>
    private static async Task EndsAsync(LabCluster lab, string watch, string state, string log)
    {
        var commit = await GitAsync(lab, $"git -C {(watch == "shop" ? watch : "new")} rev-parse HEAD");
        await lab.Orch().EventuallyAsync("stack watch ls --format {{.Commit}}", commit);
        await lab.Orch().ShowsAsync($"stack watch logs {watch}", log);
        await lab.Orch().ShowsAsync("stack watch ls", $"{state} {commit[..12]}");
        var problems = await lab.Orch().TryAsync("problems --all");
        Assert.Equal(state != "deployed", problems.Output.Contains($"WatchFailed {watch}", StringComparison.Ordinal));
    }
}
