using System.Collections.Immutable;
using Orchestrator.Files;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Build;
using Orchestrator.Worker.Images.Build.Dockerfile;
using Orchestrator.Worker.Images.Build.Mounts;
using Orchestrator.Worker.Images.Build.Remote;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Tests.Unit.Worker.Images.Build;

/// <summary>The parts of the Dockerfile language that BuildKit brought.</summary>
public sealed class DockerfileLanguageTests
{
    [Fact]
    public void Here_documents_belong_to_the_instruction_before_them()
    {
        var file = DockerfileParser.Parse("FROM a\nRUN <<-\"EOF\" cat > /x; <<E2 cat\n\t# no comment\n\tEOF\nE2\nCOPY <<A <<B /d/\n$x\\\nA\nB\nRUN echo $((1<<2)) <<<here\nONBUILD RUN <<EOF\nlate\nEOF\n");
        Assert.Empty(file.Problems);
        Assert.Equal(5, file.Instructions.Length);
        var first = file.Instructions[1].Documents;
        Assert.Equal(("EOF", false, true, "# no comment\n"), (first[0].Name, first[0].Expands, first[0].Chomps, first[0].Content));
        Assert.Equal(("E2", "\nE2"), (first[1].Name, first[1].ForShell));
        Assert.Equal(["$x\\\n", ""], file.Instructions[2].Documents.Select(d => d.Content));
        Assert.Empty(file.Instructions[3].Documents);
        Assert.Equal(["RUN <<EOF\nlate\nEOF"], ConfigChanges.Apply(new(), file.Instructions[4], new(_ => null)).OnBuild!.Value);
        Assert.Equal("late\n", Assert.Single(DockerfileParser.ParseTriggers(["RUN <<EOF\nlate\nEOF"], 7)).Documents[0].Content);
        Assert.Equal("a\\b $x 1", InstructionWords.ExpandText("a\\\\b \\$x $x", '\\', new(_ => "1")));
        Assert.Equal("\"'1'\"\n", InstructionWords.ExpandText("\"'$x'\"\n", '\\', new(_ => "1")));
    }

    [Theory]
    [InlineData("0755", 0x1a4u, false, 0x1edu)]
    [InlineData("u+x", 0x1a4u, false, 0x1e4u)]
    [InlineData("a=rX", 0x1c0u, false, 0x16du)]
    [InlineData("a=rX", 0x180u, false, 0x124u)]
    [InlineData("a=rX", 0x180u, true, 0x16du)]
    [InlineData("go-rwx,u+s", 0x1edu, false, 0x9c0u)]
    [InlineData("g=u", 0x1c0u, false, 0x1f8u)]
    [InlineData("+t", 0x1ffu, true, 0x3ffu)]
    public void Modes_are_octal_or_symbolic(string text, uint before, bool isFolder, uint after) =>
        Assert.Equal(after, ChmodParser.Parse(text)!(before, isFolder));

    [Theory]
    [InlineData("8")]
    [InlineData("77777")]
    [InlineData("u*x")]
    [InlineData("")]
    public void Other_modes_are_refused(string text) => Assert.Null(ChmodParser.Parse(text));

    [Fact]
    public void Mounts_take_the_options_of_their_type_only()
    {
        Assert.Equal(new RunMount { Kind = RunMountKind.Cache, Target = "/c", Id = "npm", Sharing = CacheSharing.Locked, Uid = 5 },
            RunMount.Parse("type=cache,dst=/c,id=npm,sharing=locked,uid=5"));
        Assert.Equal(new RunMount { Target = "/s", From = "build", Source = "/out", ReadOnly = false },
            RunMount.Parse("target=/s,from=build,source=/out,rw"));
        Assert.True(RunMount.Parse("target=/s").ReadOnly);
        Assert.Equal(32 << 20, RunMount.Parse("type=tmpfs,target=/t,size=32m").Size);
        Assert.Equal("token", RunMount.Parse("type=secret,target=/run/token").GivenName);
        foreach (var wrong in (string[])["type=tmpfs,target=/x,uid=1", "type=bind,target=/x,size=1", "type=secret", "target=/x,colour=red",
            "type=cache,target=/x,sharing=never", "target=/"])
            Assert.Throws<FormatException>(() => RunMount.Parse(wrong));
    }

    [Theory]
    [InlineData("target=.", "/src", "/src")]
    [InlineData("from=build", "/src", "/src")]
    [InlineData("type=cache,target=../cache", "/src", "/cache")]
    [InlineData("target=/a", "/src", "/a")]
    [InlineData("type=secret,id=a", "/src", "")]
    public void A_mount_without_an_absolute_target_is_in_the_working_directory(string text, string workingDir, string target)
    {
        Assert.Equal(target, RunMount.Parse(text).In(workingDir).Target);
        Assert.Throws<FormatException>(() => RunMount.Parse("target=.").In("/"));
    }

    [Fact]
    public void Only_the_stages_that_the_target_needs_are_built()
    {
        var stages = StageSplitter.Divide(DockerfileParser.Parse(
            "ARG B=base\nFROM x AS base\nFROM x AS unused\nFROM x AS tools\nFROM x AS cached\nFROM $B AS test\nFROM ${B} AS final\nCOPY --from=tools /a /a\nRUN --mount=type=bind,from=3,target=/m true\nFROM final\n").Instructions).Stages;
        string Needed(string? target, params string[] replaced) =>
            string.Join(' ',
                StagePlan.Build(stages, target, new(n => n == "B" ? "base" : null), r => replaced.Contains(r))
                    .Select(s => s.Name ?? $"{s.Index}"));
        Assert.Equal("base tools cached final 6", Needed(null));
        Assert.Equal("base test", Needed("TEST"));
        Assert.Equal("base tools cached final", Needed("5"));
        Assert.Equal("base cached final", Needed("final", "tools"));
        Assert.Equal(
            "failed to reach build target x: target stage \"x\" could not be found; the stages are base, unused, tools, cached, test, final, 6",
            Assert.Throws<ImageException>(() => Needed("x")).Message);
    }

    [Fact]
    public void Every_dockerfile_knows_its_platform()
    {
        var request = new BuildRequest
        {
            Context = Stream.Null, BuildArgs = ImmutableSortedDictionary<string, string?>.Empty.Add("V", "2").Add("OTHER", "1")
                .Add("BUILDKIT_INLINE_CACHE", "1"),
        };
        var declared = DockerfileParser.Parse("ARG V=1\nARG W=v$V-$TARGETARCH\nFROM a\n").Instructions[..2];
        var globals = BuildArguments.Globals(request, Platforms.Host, declared, new(_ => null));
        Assert.Equal(($"linux/{HostPlatform.Architecture}", "linux", "2", $"v2-{HostPlatform.Architecture}"),
            (globals["BUILDPLATFORM"], globals["TARGETOS"], globals["V"], globals["W"]));
        Assert.Equal(["OTHER"], BuildArguments.Unused(request, declared));
    }

    [Fact]
    public void Common_mistakes_get_a_hint_unless_the_author_knows_better()
    {
        const string text = "FROM $NOPE AS Web\nENV API_TOKEN 1\nCMD run\nCMD [\"run\"]\nmaintainer me\n";
        Assert.Equal(
            [
                "1:6: UndefinedArgInFrom: FROM argument 'NOPE' is not declared",
                "1:15: StageNameCasing: Stage name 'Web' should be lowercase",
                "2:1: LegacyKeyValueFormat: \"ENV key=value\" should be used instead of legacy \"ENV key value\" format",
                "2:5: SecretsUsedInArgOrEnv: Do not use ARG or ENV instructions for sensitive data (ENV \"API_TOKEN\"): use RUN --mount=type=secret",
                "3:1: JSONArgsRecommended: JSON arguments recommended for CMD to prevent unintended behavior related to OS signals",
                "3:1: MultipleInstructionsDisallowed: Multiple CMD instructions should not be used in the same stage because only the last one will be used",
                "5:1: ConsistentInstructionCasing: Command 'maintainer' should match the case of the command majority (uppercase)",
                "5:1: MaintainerDeprecated: Maintainer instruction is deprecated in favor of using label",
            ],
            DockerfileParser.Parse(text).Warnings.Select(h => h.ToString()));
        Assert.Equal(["5:1: ConsistentInstructionCasing: Command 'maintainer' should match the case of the command majority (uppercase)"],
            DockerfileParser.Parse(
            "#check=skip=MaintainerDeprecated;error=false\nFROM a\nRUN a\nRUN a\nmaintainer me\n").Warnings.Select(h => h.ToString()));
        Assert.Empty(DockerfileParser.Parse("# check=skip=all\n" + text).Warnings);
    }

    [Fact]
    public void A_check_only_warns_and_can_be_skipped_for_one_instruction()
    {
        var parsed = DockerfileParser.Parse("""
            # check=error=true
            FROM a
            ENV DB_PASSWORD_FILE=/run/secrets/db KEY_VERSION=2
            # check=skip=SecretsUsedInArgOrEnv
            # It is a sample.
            ENV SECRET_KEY=sample
            ENV API_TOKEN=t
            """);
        Assert.Empty(parsed.Problems);
        Assert.Matches(
            "^7:5: SecretsUsedInArgOrEnv.*\n1:1: .* set the build argument BUILDKIT_DOCKERFILE_CHECK=error=true$",
            string.Join('\n', parsed.Warnings));
    }

    [Theory]
    [InlineData("error=true", 1, 0)]
    [InlineData("error=false", 0, 1)]
    [InlineData("skip=MaintainerDeprecated;error=true", 0, 0)]
    public void The_build_argument_decides_whether_a_check_fails_the_build(string check, int problems, int warnings)
    {
        var parsed = DockerfileParser.Parse("# check=error=true\nFROM a\nMAINTAINER me\n", check);
        Assert.Equal((problems, warnings), (parsed.Problems.Length, parsed.Warnings.Length));
    }

    [Theory]
    [InlineData("https://h/a/file%20x.txt?v=1", "https://h/a/file%20x.txt?v=1", "", "", "file x.txt")]
    [InlineData("http://h/", "http://h/", "", "", "__unnamed__")]
    [InlineData("https://h/a.git#v1:sub/dir", "https://h/a.git", "v1", "sub/dir", null)]
    [InlineData("git@h:a/b.git", "git@h:a/b.git", "", "", null)]
    [InlineData("git://h/a#main", "git://h/a", "main", "", null)]
    public void Remote_sources_are_files_or_repositories(string text, string url, string reference, string folder, string? file)
    {
        var source = RemoteSource.Parse(text)!;
        Assert.Equal((url, file is null, reference, folder), (source.Url, source.IsGit, source.Reference, source.Folder));
        if (file is not null)
            Assert.Equal(file, source.FileName);
        Assert.Null(RemoteSource.Parse("https/a.git"));
    }

    [Fact]
    public void The_URL_of_a_repository_can_have_options()
    {
        var source = RemoteSource.Parse("https://h/a.git?tag=v1&subdir=sub/&keep-git-dir=1&submodules=false&commit=abc1234")!;
        Assert.Equal(("https://h/a.git", "refs/tags/v1", "sub"), (source.Url, source.Reference, source.Folder));
        Assert.Equal((true, false, "abc1234"), (source.KeepsHistory, source.HasSubmodules, source.Commit));
        Assert.Equal("v1", RemoteSource.Parse("https://h/a.git?ref=v1#v1")!.Reference);
    }

    [Theory]
    [InlineData("ref=a&branch=b", "there are two references, a and refs/heads/b")]
    [InlineData("ref", "'ref' has no value")]
    [InlineData("keep-git-dir=maybe", "keep-git-dir=maybe is neither true nor false")]
    [InlineData("mtime=commit", "mtime=commit is not supported")]
    [InlineData("depth=1", "unexpected query 'depth'")]
    public void Wrong_options_of_a_repository_are_refused(string query, string reason) => Assert.StartsWith(
        $"invalid Git URL https://h/a.git: {reason}",
        Assert.Throws<ImageException>(() => RemoteSource.Parse("https://me:secret@h/a.git?" + query)).Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("a/../b\n", "b", true)]
    [InlineData("/b/\n", "b/c", true)]
    [InlineData("../b\n", "b", false)]
    [InlineData("**\n!keep\n", "x/y", true)]
    [InlineData("**\n!keep\n", "keep", false)]
    [InlineData("**/*.log\n", "a/b/c.log", true)]
    [InlineData("**/*.log\n", "c.log", true)]
    [InlineData("**.log\n", "a/x.log", true)]
    [InlineData("a**b\n", "a/x/b", true)]
    [InlineData("a**b\n", "axb", false)]
    [InlineData("a/**/b\n", "a/b", true)]
    [InlineData("a/**\n", "a", false)]
    [InlineData("a/**\n", "a/b", true)]
    [InlineData(" # no comment\n", "# no comment", true)]
    [InlineData("#comment\n", "#comment", false)]
    [InlineData("*\n!a\na/b\n", "a/b", true)]
    [InlineData("*\n!a\na/b\n", "a/c", false)]
    public void Ignore_patterns_mean_what_they_mean_to_docker(string rules, string path, bool excluded) =>
        Assert.Equal(excluded, DockerIgnore.Parse(rules).Excludes(path));

    [Fact]
    public void An_exclamation_mark_alone_is_no_pattern() => Assert.Contains(
        "illegal exclusion pattern", Assert.Throws<ImageException>(() => DockerIgnore.Parse("!\n")).Message, StringComparison.Ordinal);
}
