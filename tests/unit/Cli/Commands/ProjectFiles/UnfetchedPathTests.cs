using Orchestrator.Cli.Local;

namespace Orchestrator.Tests.Unit.Cli.Commands.ProjectFiles;

/// <summary>Deploys from checkouts that lack a part of their commit.</summary>
public sealed class UnfetchedPathTests : MountScene
{
    private const string Pointer =
        "version https://git-lfs.github.com/spec/v1\noid sha256:45f478a668aaccd4b8e27f18db2f7234ff4e92de7051195799ddd7c5d2bafbbb\nsize 7\n";

    private const string PullAdvice = "git lfs install && git lfs pull", SubmoduleAdvice = "git submodule update --init --recursive";

    public static TheoryData<string, string, string, string> Checkouts
    {
        get
        {
            (string Script, string Source, string Warning)[] cases =
            [
                ("cp pointer site/img/logo.png", "site", $"pointers for ./site/img/logo.png, so .*: {PullAdvice}"),
                ("cp pointer site/img/logo.png", "site/img/logo.png", "pointers for ./site/img/logo.png, so"),
                ("cp pointer site/img/logo.png; rm -r .git", "site/img", $"run in a Git checkout: {PullAdvice}"),
                ("cp pointer site/theme/back.png", "site", $"run in \\S+/site/theme: {PullAdvice}"),
                ("git submodule -q deinit --all", "site", $"submodule of ./site/theme is not checked out, .*: {SubmoduleAdvice}"),
                ("git submodule -q deinit --all; git submodule -q init", "site/theme", "submodule of ./site/theme is"),
                ("git submodule -q deinit --all", "site/theme/css", "submodule of ./site/theme/css is"),
                ("git submodule -q deinit --all; mkdir site/theme/css", "site/theme/css", "submodule of ./site/theme/css is"),
                ("git submodule -q deinit --all; rm -r .git", "site", $"run in a Git checkout: {SubmoduleAdvice}"),
                ("git -C site/theme submodule -q deinit --all", "site", "submodule of ./site/theme/fonts .* run in \\S+/site/theme:"),
                ("git sparse-checkout set site/other", "site", "leaves out ./site/img/logo.png, .*: git sparse-checkout disable"),
                ("git sparse-checkout set --sparse-index site/other", "site/img", "leaves out ./site/img/logo.png,"),
                ("git sparse-checkout set --no-cone '/*' '!logo.png'", "site/img/logo.png", "leaves out ./site/img/logo.png,"),
            ];
            return [.. from one in cases from mode in (string[])["ro", "rw"] select (one.Script, one.Source, mode, one.Warning)];
        }
    }

    [Theory]
    [MemberData(nameof(Checkouts))]
    public async Task The_cluster_keeps_its_files_and_the_deploy_names_them(string script, string source, string mode, string warning)
    {
        Commit();
        await DeployAsync(Compose(source, mode));
        var files = await FilesOfAsync(MountsOf("web")[0]);
        Script(script);

        var output = await DeployAsync(Compose(source, mode));
        Assert.Matches(@"\AWARNING: .* the services keep the files of an earlier deploy.*\n\z", output);
        Assert.Matches(warning, output);
        Assert.Equal(files, await FilesOfAsync(MountsOf("web")[0]));
        Assert.Equal(1, Uploads);
    }

    [Theory]
    [InlineData("ro")]
    [InlineData("rw")]
    public async Task The_other_files_follow_the_checkout_and_so_do_the_kept_ones_once_it_has_them(string mode)
    {
        Commit();
        await DeployAsync(Compose("site", mode));
        Script("git submodule -q deinit --all; cp pointer site/img/logo.png; git mv site/page site/next");
        await DeployAsync(Compose("site", mode));
        Assert.Equal("img/logo.png=logo next=page theme/back.png=back theme/css/a=css theme/fonts/a=font", await ListAsync());

        Script("git submodule -q update --init --recursive; printf new >site/img/logo.png; git -C site/theme rm -q back.png");
        Assert.DoesNotContain("WARNING", await DeployAsync(Compose("site", mode)), StringComparison.Ordinal);
        Assert.Equal("img/logo.png=new next=page theme/css/a=css theme/fonts/a=font", await ListAsync());
    }

    [Theory]
    [InlineData("ro")]
    [InlineData("rw")]
    public async Task A_first_deploy_sends_no_pointer_and_is_refused_if_it_mounts_one(string mode)
    {
        Commit();
        Script("git submodule -q deinit --all; cp pointer site/img/logo.png");
        var refused = await TryAsync(Compose("site/img/logo.png", mode));
        Assert.Equal((1, 0), (refused.Code, Uploads));
        Assert.Contains(PullAdvice, refused.Error, StringComparison.Ordinal);

        Assert.Matches(@"\./site/img/logo\.png.*\n.*\./site/theme.*\n.*--accept FileMissing", (await TryAsync(Compose("site", mode))).Error);
        Accepted = "FileMissing";
        await DeployAsync(Compose("site", mode));
        Assert.Equal("page=page", await ListAsync());
    }

    [Fact]
    public async Task A_file_that_only_has_the_text_of_a_pointer_and_a_file_with_skip_worktree_are_sent()
    {
        Commit();
        Script("cp pointer site/page; git update-index --skip-worktree site/page");
        Assert.DoesNotContain("WARNING", await DeployAsync(Compose("site", "ro")), StringComparison.Ordinal);
        Assert.Contains($"page={Pointer}", await FilesOfAsync(MountsOf("web")[0]));
    }

    [Fact]
    public async Task A_submodule_that_a_commit_removes_is_deleted()
    {
        Commit();
        await DeployAsync(Compose("site", "rw"));
        Script("git rm -qf site/theme; git commit -qm removal");
        Assert.DoesNotContain("WARNING", await DeployAsync(Compose("site", "rw")), StringComparison.Ordinal);
        Assert.Equal("img/logo.png=logo page=page", await ListAsync());
    }

    private static string Compose(string source, string mode) => $"services: {{web: {{image: web, volumes: ['./{source}:/x:{mode}']}}}}";

    private async Task<string> ListAsync() =>
        string.Join(' ', (await FilesOfAsync(MountsOf("web")[0])).Where(file => !file.Contains(".git", StringComparison.Ordinal)));

    /// <summary>The project has the submodule <c>theme</c>, and that has the submodule <c>fonts</c>.</summary>
    private void Commit()
    {
        Write("pointer", Pointer);
        Script("""
            commit() { git add -A; git commit -qm first; }
            git init -q; echo /remote >.gitignore; echo '*.png filter=lfs' >.gitattributes; top=$PWD
            git init -q remote/fonts; (cd remote/fonts; printf font >a; commit)
            git init -q remote/theme; cp .gitattributes remote/theme
            (cd remote/theme; mkdir css; printf css >css/a; printf back >back.png; git submodule -q add "$top/remote/fonts"; commit)
            mkdir -p site/img; printf page >site/page; printf logo >site/img/logo.png
            git submodule -q add "$top/remote/theme" site/theme; git submodule -q update --init --recursive; commit
            """);
    }

    private void Script(string script) => Assert.NotNull(LocalProgram.Ask("sh", ["-ec", $"""
        export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1 GIT_ALLOW_PROTOCOL=file
        export GIT_AUTHOR_NAME=test GIT_COMMITTER_NAME=test EMAIL=test@example.invalid
        {script}
        """], At("")));
}
