using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Integration.Registries;
using Orchestrator.Worker.Images.Build;

namespace Orchestrator.Tests.Integration.Images;

/// <summary>Instructions mean what they mean to BuildKit.</summary>
public sealed class InstructionTests
{
    private static readonly BuildRequest web = new() { Context = Stream.Null, Tags = ["web"] };

    [Theory]
    [InlineData("ARG V=1\nFROM one\nENV W=$V", "echo $V $W", "1 1")]
    [InlineData("ARG V=1\nFROM busybox", "echo x$V", "x")]
    [InlineData("ARG V=1\nARG V", "echo $V", "1")]
    [InlineData("ENV V=env\nARG V=arg", "echo $V", "arg")]
    [InlineData("ENV V=env\nARG V", "echo $V", "env")]
    [InlineData("ARG V=arg\nENV V=$V-env", "echo $V", "arg-env")]
    [InlineData("COPY nothing* /x/", "test -e /x || echo none", "none")]
    [InlineData("COPY d/1.md d/2.md /etc", "echo /etc/*.md", "/etc/1.md /etc/2.md")]
    [InlineData("COPY --parents --exclude=**/2.md d/*.md /p/", "ls /p/d", "1.md")]
    [InlineData("RUN echo app:x:7:9::/: >> /etc/passwd\nCOPY --chown=app d/1.md /a", "stat -c %u:%g /a", "7:9")]
    [InlineData("COPY --chown=7 d/1.md /a", "stat -c %u:%g /a", "7:7")]
    [InlineData("COPY --chown=7: d/1.md /a", "stat -c %u:%g /a", "7:0")]
    [InlineData("VOLUME /data", "mkdir /data && echo new", "new")]
    [InlineData("WORKDIR /my app", "pwd", "/my app")]
    [InlineData("RUN mkdir -m 1777 /implied\nADD a.tar /", "stat -c %a /implied", "1777")]
    [InlineData("RUN ln -s etc /implied\nADD a.tar /", "echo $(readlink /implied) /etc/deep/*", "etc /etc/deep/new")]
    [InlineData("ADD --chown=12:34 a.tar /", "stat -c %u:%g /implied/deep/new", "12:34")]
    public async Task A_command_sees_what_the_instructions_before_it_did(string instructions, string command, string expected)
    {
        using var store = await StoreFixture.WithBusyboxAsync();
        await store.BuildAsync(
            $"FROM busybox AS one\n{instructions}\nRUN ({command}) > /seen\n", new ChrootRunner(), web, TestImages.TextFile("d/1.md", ""),
            TestImages.TextFile("d/2.md", ""), TestImages.BinaryFile(
                "a.tar", TestImages.Tar([TestImages.TextFile("implied/deep/new", "")])));
        Assert.Equal(expected + "\n", await store.InOverlayAsync("web", "cat $M/seen"));
    }

    [Theory]
    [InlineData("gzip", "inner")]
    [InlineData("bzip2", "inner")]
    [InlineData("xz", "inner")]
    [InlineData("zstd", "inner")]
    [InlineData("lzip", "packed")]
    [InlineData("lzma", "packed")]
    [InlineData("compress", "packed")]
    public async Task Add_unpacks_what_docker_unpacks_and_more_on_request(string program, string usual)
    {
        using var store = await StoreFixture.WithBusyboxAsync();
        StoreFixture.Shell($"cd {store.Root} && seq 50000 > inner && tar -c inner | {program} > packed && {program} < inner > text");
        await store.BuildAsync(
            "FROM scratch\nADD packed /usual/\nADD --unpack packed text /asked/\n", new ChrootRunner(), web,
            TestImages.BinaryFile("packed", await File.ReadAllBytesAsync($"{store.Root}/packed")),
            TestImages.BinaryFile("text", await File.ReadAllBytesAsync($"{store.Root}/text")));
        Assert.Equal($"{usual}\n50000\n", await store.InOverlayAsync("web", "cd $M; ls usual; test -f asked/text; tail -n 1 asked/inner"));
    }

    [Fact]
    public async Task For_the_classic_builder_an_env_wins_and_args_end_with_their_stage()
    {
        using var store = await StoreFixture.WithBusyboxAsync();
        await store.BuildAsync(
            "FROM busybox AS one\nARG A=1\nFROM one\nENV V=env\nARG V=arg\nRUN echo $A$V > /seen\n", new ChrootRunner(),
            web with { IsClassic = true });
        Assert.Equal("env\n", await store.InOverlayAsync("web", "cat $M/seen"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_image_that_is_to_be_reproduced_names_its_steps_only_on_request(bool isAsked)
    {
        using var store = await StoreFixture.StartAsync();
        await store.BuildAsync("FROM scratch\nCOPY . /\n", new ChrootRunner(), web with
        {
            BuildArgs = web.BuildArgs.Add("SOURCE_DATE_EPOCH", "1"), CacheTo = isAsked ? [new(CacheKind.Image, "")] : [],
        });
        Assert.Equal(isAsked, (await store.Store.InspectAsync("web", default)).History[0].Step is not null);
        await store.BuildAsync("FROM scratch\nCOPY . /\n", new ChrootRunner(), web with { CacheFrom = [new(CacheKind.Image, "web")] });
        Assert.Equal(!isAsked, store.Text.Contains("names no steps", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Add_sends_the_password_of_a_url_and_does_not_show_it()
    {
        string? sent = null;
        await using var server = new FaultyRegistry();
        server.Fault = (call, _) =>
        {
            sent = call.Request.Headers["Authorization"];
            return Task.FromResult(false);
        };
        using var store = await StoreFixture.StartAsync();
        var refusal = await Assert.ThrowsAsync<ImageException>(
            () => store.BuildAsync($"FROM scratch\nARG P=hunter2\nADD http://eve:$P@{server.Address}/x /\n", new ChrootRunner()));
        Assert.Equal($"Basic {Convert.ToBase64String("eve:hunter2"u8)}", sent);
        Assert.DoesNotContain("hunter2", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_entry_point_removes_only_an_inherited_command()
    {
        const string Own = "FROM scratch AS one\nCMD [\"x\"]\nENTRYPOINT [\"echo\"]\nEXPOSE \"80\" 8080:81\n";
        using var store = await StoreFixture.StartAsync();
        var config = (await store.Store.InspectAsync(await store.BuildAsync(Own, new ChrootRunner()), default)).Config;
        Assert.Equal(["x"], config.Cmd!);
        Assert.Equal(["80/tcp", "81/tcp"], config.ExposedPorts!.Keys);
        Assert.Contains("ExposeInvalidFormat", store.Text, StringComparison.Ordinal);
        var child = await store.BuildAsync(Own + "FROM one as two\nWORKDIR app\nENTRYPOINT [\"ls\"]\n", new ChrootRunner());
        Assert.Null((await store.Store.InspectAsync(child, default)).Config.Cmd);
        Assert.Contains("FromAsCasing", store.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Mistakes_in_words_are_reported_together_before_anything_runs()
    {
        using var store = await StoreFixture.WithBusyboxAsync();
        var runner = new ChrootRunner();
        var refusal = await Assert.ThrowsAsync<ImageException>(() => store.BuildAsync(
            "FROM busybox\nRUN true\nENV A=\"x\nLABEL b=${c\nWORKDIR ${a!}\nUSER ${}\nSTOPSIGNAL NOPE\n", runner));
        Assert.Equal(["3:5", "4:7", "5:9", "6:6", "7:12"], refusal.Message.Split('\n').Select(l => string.Join(':', l.Split(':')[1..3])));
        Assert.Equal(0, runner.Runs);
    }

    [Theory]
    [InlineData("LABEL v=$V", 0)]
    [InlineData("ENV W=$V", 1)]
    [InlineData("WORKDIR /$V", 1)]
    public async Task An_image_is_a_cache_for_commands_that_would_see_the_same(string instruction, int runs)
    {
        using var store = await StoreFixture.WithBusyboxAsync();
        string Text(int value) => $"FROM busybox\nENV V={value}\n{instruction}\nENV V=\nRUN echo $W $PWD > /seen\n";
        await store.BuildAsync(Text(1), new ChrootRunner(), web);
        await store.Builds.PruneBuildCacheAsync(DateTimeOffset.MaxValue, default);
        var runner = new ChrootRunner();
        await store.BuildAsync(Text(2), runner, web with { CacheFrom = [new(CacheKind.Image, "web")] });
        Assert.Equal(runs, runner.Runs);
    }
}
