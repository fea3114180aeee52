using Orchestrator.Files.Archives;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Streams;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Build;

namespace Orchestrator.Tests.Integration.Images;

public sealed class BuildTests
{
    [Fact]
    public async Task A_build_runs_its_steps_and_the_second_one_uses_the_cache()
    {
        using var store = await StoreFixture.StartAsync();
        await store.LoadAsync(TestImages.Busybox());
        var runner = new ChrootRunner();
        const string text = """
            FROM busybox
            ENV GREETING=hello WHO="the world"
            WORKDIR /srv/site
            COPY index.html .
            RUN echo "$GREETING, $WHO" > made && rm /etc/group && echo done
            EXPOSE 80 53/udp
            CMD ["httpd", "-f"]
            """;
        var request = new BuildRequest { Context = Stream.Null, Tags = ["site:1", "other/site"], Labels = BuildLabels("team", "web") };
        var first = await store.BuildAsync(text, runner, request, TestImages.TextFile("index.html", "<h1>hi</h1>"));
        Assert.Contains("Step 5/7 : RUN echo \"$GREETING, $WHO\" > made && rm /etc/group && echo done\n ---> Running in ", store.Text);
        Assert.Contains("done\n", store.Text);
        Assert.EndsWith(
            $"Successfully built {ImageIds.Short(first)}\nSuccessfully tagged site:1\nSuccessfully tagged other/site:latest\n", store.Text);
        Assert.Equal(first, store.Progress.Single(m => m.Aux is not null).Aux!.Id);
        Assert.DoesNotContain("Using cache", store.Text);

        var second = await store.BuildAsync(text, runner, request, TestImages.TextFile("index.html", "<h1>hi</h1>"));
        Assert.Equal(first, second);
        Assert.Equal(1, runner.Runs);
        Assert.Equal(6, store.Text.Split(" ---> Using cache\n").Length - 1);

        Assert.Equal(
            "hello, the world\n<h1>hi</h1>",
            await store.InOverlayAsync(
                "site:1", "cat $M/srv/site/made $M/srv/site/index.html; test ! -e $M/etc/group; test -e $M/etc/passwd"));
        var record = await store.Store.InspectAsync("other/site", default);
        Assert.Equal(
            ["PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "GREETING=hello", "WHO=the world"], record.Config.Env!);
        Assert.Equal(["httpd", "-f"], record.Config.Cmd!);
        Assert.Equal("/srv/site", record.Config.WorkingDir);
        Assert.Equal(["53/udp", "80/tcp"], record.Config.ExposedPorts!.Keys);
        Assert.Equal("web", record.Config.Labels!["team"]);
        Assert.Equal(4, record.DiffIds.Length);
        var history = await store.Store.HistoryAsync("site:1", default);
        Assert.Equal("/bin/sh -c #(nop) CMD [\"httpd\", \"-f\"]", history[0].CreatedBy);
        Assert.Equal(7, history.Length);
    }

    [Fact]
    public async Task Folders_and_files_have_the_expected_owners()
    {
        using var store = await StoreFixture.StartAsync();
        await store.LoadAsync(TestImages.Busybox());
        const string text = """
            FROM busybox AS made
            RUN mkdir /d && touch /d/f && chown -R 1234:55 /d
            FROM busybox
            COPY --from=made /d/ /copied/
            COPY package.json yarn.lock* /app/
            USER 1000
            WORKDIR /own
            VOLUME /data
            RUN test -d /data
            ENV PATH=$PATH:/opt/x
            """;
        await store.BuildAsync(
            text, new ChrootRunner(), new() { Context = Stream.Null, Tags = ["habits"], IsClassic = true },
            TestImages.TextFile("package.json", "1"));
        Assert.Equal("1234:55 0:0 1000:0 later", await store.InOverlayAsync(
            "habits", "cd $M; printf '%s %s %s ' $(stat -c %u:%g copied/f app/package.json own); test $(stat -c %Y app) -gt 315532800 && printf later"));
        Assert.Contains("PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/opt/x",
            (await store.Store.InspectAsync("habits", default)).Config.Env!);

        var bare = await store.BuildAsync("FROM scratch\nENV PATH=$PATH:/x\n", new ChrootRunner());
        Assert.Equal(["PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/x"],
            (await store.Store.InspectAsync(bare, default)).Config.Env!);
    }

    [Fact]
    public async Task An_image_that_has_one_layer_twice_is_mounted()
    {
        using var store = await StoreFixture.StartAsync();
        await store.LoadAsync(TestImages.Busybox());
        await store.BuildAsync("FROM busybox\nCOPY a /x\nRUN rm /x\nCOPY a /x\nRUN cat /x > /y\n", new ChrootRunner(),
            new() { Context = Stream.Null, Tags = ["twice"] }, TestImages.TextFile("a", "again"));
        var layers = (await store.Store.InspectAsync("twice", default)).DiffIds;
        Assert.Equal(layers.Length - 1, layers.Distinct().Count());
        Assert.Equal("againagain", await store.InOverlayAsync("twice", "cat $M/x $M/y"));
    }

    [Fact]
    public async Task Changed_content_or_an_earlier_step_makes_later_steps_run_again()
    {
        using var store = await StoreFixture.StartAsync();
        await store.LoadAsync(TestImages.Busybox());
        var runner = new ChrootRunner();
        const string text = "FROM busybox\nCOPY a /a\nRUN cat /a > /b\n";
        await store.BuildAsync(text, runner, null, TestImages.TextFile("a", "1"));
        var touched = TestImages.TextFile("a", "1");
        await store.BuildAsync(text, runner, null, touched with { Entry = touched.Entry with { ModifiedSeconds = 1_600_000_000 } });
        Assert.Equal(1, runner.Runs);
        await store.BuildAsync(text, runner, null, TestImages.TextFile("a", "2"));
        Assert.Equal(2, runner.Runs);
        await store.BuildAsync(text, runner, null, TestImages.TextFile("a", "2", "755"));
        Assert.Equal(3, runner.Runs);
        await store.BuildAsync(text.Replace("RUN", "ENV X=y\nRUN", StringComparison.Ordinal), runner, null, TestImages.TextFile("a", "2"));
        Assert.Equal(4, runner.Runs);
        await store.BuildAsync(text, runner, new() { Context = Stream.Null, NoCache = true }, TestImages.TextFile("a", "2"));
        Assert.Equal(5, runner.Runs);
        Assert.Empty(await store.RestartAsync());
        await store.BuildAsync(text, runner, null, TestImages.TextFile("a", "2"));
        Assert.Equal(5, runner.Runs);
    }

    [Fact]
    public async Task Stages_copy_from_each_other_and_a_target_stops_early()
    {
        using var store = await StoreFixture.StartAsync();
        await store.LoadAsync(TestImages.Busybox());
        var runner = new ChrootRunner();
        const string text = """
            ARG BASE=busybox
            FROM ${BASE}:latest AS build
            ARG FLAVOUR=plain
            RUN mkdir -p /out/bin && echo "$FLAVOUR" > /out/bin/tool && ln -s tool /out/bin/link
            FROM scratch AS final
            COPY --from=build --chown=5:6 --chmod=0750 /out /
            COPY --from=busybox /bin/busybox /bin/
            FROM build
            RUN false
            """;
        await store.BuildAsync(
            text, runner, new() { Context = Stream.Null, Tags = ["f"], Target = "FINAL", BuildArgs = Args("FLAVOUR", "sweet") });
        var listing = await store.InOverlayAsync("f", "cd $M; cat bin/tool; stat -c '%n %A %u:%g %F' bin bin/tool bin/link bin/busybox");
        Assert.Equal("sweet\nbin drwxr-x--- 5:6 directory\nbin/tool -rwxr-x--- 5:6 regular file\nbin/link lrwxrwxrwx 5:6 symbolic link\nbin/busybox -rwxr-xr-x 0:0 regular file\n", listing);
        var failure = await Assert.ThrowsAsync<ImageException>(() => store.BuildAsync(text, runner));
        Assert.Equal("The command '/bin/sh -c false' returned a non-zero code: 1\nDockerfile:9: RUN false", failure.Message);
        Assert.All(store.Files("build"), f => Assert.StartsWith("kept-", f, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Copy_places_files_and_folders_as_docker_does()
    {
        using var store = await StoreFixture.StartAsync();
        await store.LoadAsync(TestImages.Archive("base", new() { WorkingDir = "/work" },
            [TestImages.Folder("real", "700"), TestImages.Symlink("link", "/real"), TestImages.Folder("etc"),
                TestImages.TextFile("etc/passwd", "web:x:12:34::/:\n"), TestImages.TextFile("etc/group", "staff:x:50:\n")]));
        var runner = new ChrootRunner();
        await store.BuildAsync(
            """
            FROM base
            COPY a.txt renamed
            COPY a.txt into/
            COPY *.txt many/
            COPY tree whole
            COPY tree/sub/ /link
            COPY --chown=web:staff a.txt /owned/
            COPY ["b space.txt", "/x y/"]
            ADD pack.tar /unpacked
            """,
            runner, new() { Context = Stream.Null, Tags = ["c"] },
            TestImages.TextFile("a.txt", "a"), TestImages.TextFile("b space.txt", "b"), TestImages.Folder("tree"),
            TestImages.Folder("tree/sub", "711"), TestImages.TextFile("tree/sub/deep", "d", "600"),
            TestImages.TextFile("tree/skip.log", "no"), TestImages.TextFile("tree/keep.log", "yes"),
            TestImages.TextFile(".dockerignore", "**/*.log\n!tree/keep.log\n"),
            TestImages.BinaryFile(
                "pack.tar",
                TestImages.Tar([TestImages.TextFile("in/side", "packed"),
                    (new() { Name = "in/hard", Kind = TarKind.HardLink, LinkName = "in/side" }, [])])));
        Assert.Equal(
            """
            etc 755 0:0
            etc/group 644 0:0
            etc/passwd 644 0:0
            link 777 0:0
            owned 755 12:50
            owned/a.txt 644 12:50
            real 700 0:0
            real/deep 600 0:0
            unpacked 755 0:0
            unpacked/in 755 0:0
            unpacked/in/hard 644 0:0
            unpacked/in/side 644 0:0
            work 755 0:0
            work/into 755 0:0
            work/into/a.txt 644 0:0
            work/many 755 0:0
            work/many/a.txt 644 0:0
            work/many/b space.txt 644 0:0
            work/renamed 644 0:0
            work/whole 755 0:0
            work/whole/keep.log 644 0:0
            work/whole/sub 711 0:0
            work/whole/sub/deep 600 0:0
            x y 755 0:0
            x y/b space.txt 644 0:0

            """,
            await store.InOverlayAsync("c", "cd $M; find . -mindepth 1 -printf '%P %m %U:%G\\n' | LC_ALL=C sort"));
    }

    [Fact]
    public async Task The_whole_context_copies_into_the_working_directory()
    {
        using var store = await StoreFixture.StartAsync();
        await store.BuildAsync(
            "FROM scratch\nWORKDIR /app\nCOPY . .\nCOPY alias /names/\n", new ChrootRunner(), new() { Context = Stream.Null, Tags = ["w"] },
            TestImages.Folder("src"), TestImages.TextFile("src/main", "m"), TestImages.Symlink("alias", "src/main"),
            TestImages.TextFile("secret.key", "s"), TestImages.TextFile(".dockerignore", "*.key\nDockerfile\n.dockerignore\n"));
        Assert.Equal(
            "app\napp/alias -> src/main\napp/src\napp/src/main\nnames\nnames/alias\n",
            await store.InOverlayAsync(
                "w", "cd $M; find . -mindepth 1 \\( -type l -printf '%P -> %l\\n' -o -printf '%P\\n' \\) | LC_ALL=C sort"));
    }

    [Fact]
    public async Task File_names_that_are_not_UTF_8_stay_as_they_are()
    {
        using var store = await StoreFixture.StartAsync();
        await store.LoadAsync(TestImages.Busybox());
        var name = FileNames.Read([(byte)'s', 0xfc, 0xdf]); // "süß" in Latin-1
        const string text = "FROM busybox\nCOPY s* /c/\nRUN cp -r /c /d && rm -r /c/*\n";
        await store.BuildAsync(text, new ChrootRunner(), new() { Context = Stream.Null, Tags = ["latin"] }, TestImages.TextFile(name, "x"));
        const string inspect = "cd $M; ls c; ls d | od -An -tx1; cat d/*";
        Assert.Equal(" 73 fc df 0a\nx", await store.InOverlayAsync("latin", inspect));

        using var saved = new MemoryStream();
        await store.Store.SaveAsync(["latin"], saved, default);
        await store.Store.RemoveAsync("latin", new(), default);
        await store.Builds.PruneBuildCacheAsync(DateTimeOffset.MaxValue, default);
        await store.LoadAsync(saved.ToArray());
        Assert.Equal(" 73 fc df 0a\nx", await store.InOverlayAsync("latin", inspect));
    }

    [Fact]
    public async Task A_copied_directory_does_not_replace_a_link_of_the_image()
    {
        using var store = await StoreFixture.StartAsync();
        await store.LoadAsync(TestImages.Archive(
            "merged", new(), [TestImages.Folder("usr"), TestImages.Folder("usr/bin"), TestImages.Symlink("bin", "usr/bin")]));
        async Task<string> BuildAsync(string copy) => await store.BuildAsync(
            $"FROM merged\n{copy}\n", new ChrootRunner(), new() { Context = Stream.Null, Tags = ["both"] },
            TestImages.Folder("root"), TestImages.Folder("root/bin"), TestImages.TextFile("root/bin/tool", "x"),
            TestImages.Folder("other"), TestImages.TextFile("other/usr", "x"));

        Assert.Equal(
            "COPY failed: cannot copy to non-directory: /bin is a link to usr/bin in the image\nDockerfile:2: COPY root /",
            (await Assert.ThrowsAsync<ImageException>(() => BuildAsync("COPY root /"))).Message);
        Assert.StartsWith(
            "COPY failed: cannot replace to directory /usr with file",
            (await Assert.ThrowsAsync<ImageException>(() => BuildAsync("COPY other /"))).Message, StringComparison.Ordinal);
        await BuildAsync("COPY root/bin /bin");
        Assert.Equal("x", await store.InOverlayAsync("both", "cat $M/usr/bin/tool"));
        await BuildAsync("COPY --link other /");
        Assert.Equal("x", await store.InOverlayAsync("both", "cat $M/usr"));
    }

    [Fact]
    public async Task An_upper_directory_that_is_not_the_whole_difference_is_refused()
    {
        using var folder = new ScratchFolder();
        if (Environment.UserName != "root")
            Assert.Skip("trusted extended attributes need root");
        Directory.CreateDirectory(folder.At("moved"));
        Orchestrator.Linux.ExtendedAttributes.Set(folder.At("moved"), "trusted.overlay.redirect", "/old"u8);
        var refusal = Assert.Throws<IOException>(() => Orchestrator.Worker.Images.Unpack.LayerTar.Write(folder.Path, Stream.Null, default));
        Assert.Equal("moved has the attribute trusted.overlay.redirect: the overlay must be mounted with redirect_dir=off,metacopy=off to become a layer", refusal.Message);
        await Task.CompletedTask;
    }

    [Fact]
    public async Task What_is_missing_is_named_and_nothing_is_made()
    {
        using var store = await StoreFixture.StartAsync();
        await store.LoadAsync(TestImages.Busybox());
        var blobs = store.Files("content/blobs/sha256");
        await Refused("FROM 127.0.0.1:1/nowhere\n", "Dockerfile:1: registry 127.0.0.1:1 at https://127.0.0.1:1/ cannot be reached: Connection refused; registry 127.0.0.1:1 at http://127.0.0.1:1/ cannot be reached: Connection refused");
        await Refused("FROM busybox\nCOPY missing /\n", "COPY failed: file not found in build context or excluded by .dockerignore: stat missing: file does not exist\nDockerfile:2: COPY missing /");
        await Refused("FROM busybox\nCOPY ../up /\n",
            "COPY failed: file not found in build context or excluded by .dockerignore: stat ../up: file does not exist (paths begin at the root of the build context, so this is /up)\nDockerfile:2: COPY ../up /");
        await Refused("FROM busybox\nCOPY --chown=ghost Dockerfile /\n",
            "--chown: the image has no user \"ghost\" in /etc/passwd\nDockerfile:2: COPY --chown=ghost Dockerfile /");
        foreach (var to in new[] { "1", "2" }) // of both, either may be read first
        {
            await Refused($"FROM busybox\nRUN echo one >&{to}; exit 3\n",
                $"The command '/bin/sh -c echo one >&{to}; exit 3' returned a non-zero code: 3\nDockerfile:2: RUN echo one >&{to}; exit 3\nThe last output was:\none");
        }

        await Refused("FROM busybox\nCOPPY a b\nRUN --mount=type=bind,target=/ x\nEXPOSE 99999\n",
            "Dockerfile:2:1: unknown instruction: COPPY (did you mean COPY?)\nDockerfile:3:5: RUN --mount=type=bind,target=/: invalid mount target \"/\"\nDockerfile:4:8: invalid port: 99999 (a number from 1 to 65535 or a range, with /tcp, /udp or /sctp)");
        Assert.Equal(blobs, store.Files("content/blobs/sha256"));

        async Task Refused(string text, string message)
        {
            var refusal = await Assert.ThrowsAsync<ImageException>(() => store.BuildAsync(text, new ChrootRunner()));
            Assert.Equal(message, refusal.Message);
        }
    }

    [Fact]
    public async Task The_classic_builder_ignores_spellings_and_refuses_volumes_that_cannot_work()
    {
        using var store = await StoreFixture.StartAsync();
        await store.LoadAsync(TestImages.Busybox());

        Assert.Equal(await BuildAsync("LABEL a=\"b\"\nEXPOSE 80 443\nRUN []"), await BuildAsync("LABEL a b\nEXPOSE 443 80\nRUN []"));
        await RefusedAsync("VOLUME $UNSET", "can not be an empty string");
        await RefusedAsync("VOLUME /etc/group", "file exists");
        await RefusedAsync("\nONBUILD", "parse error on line 3: ONBUILD requires at least one argument");

        async Task<string> BuildAsync(string steps)
        {
            await store.BuildAsync(
                $"FROM busybox\n{steps}", new ChrootRunner(), new() { Context = Stream.Null, Tags = ["c"], IsClassic = true });
            return (await store.Store.InspectAsync("c", TestContext.Current.CancellationToken)).Id;
        }

        async Task RefusedAsync(string steps, string words) => Assert.Contains(
            words, (await Assert.ThrowsAsync<ImageException>(() => BuildAsync(steps))).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Hard_links_opaque_folders_and_special_files_survive_a_run_step()
    {
        using var store = await StoreFixture.StartAsync();
        await store.LoadAsync(TestImages.Busybox());
        await store.BuildAsync(
            """
            FROM busybox
            RUN mkdir /d && echo 1 > /d/one && echo 2 > /d/two
            RUN rm -r /d && mkdir /d && echo 3 > /d/three && ln /d/three /d/same && mkfifo /d/pipe && mknod /d/zero c 1 5 && chmod 6711 /d/three && rm /bin/vi
            """,
            new ChrootRunner(), new() { Context = Stream.Null, Tags = ["h"] });
        Assert.Equal(
            "pipe prw-r--r-- 1\nsame -rws--s--x 2\nthree -rws--s--x 2\nzero crw-r--r-- 1\n",
            await store.InOverlayAsync("h", "test ! -e $M/bin/vi; test -e $M/bin/ls; cd $M/d; LC_ALL=C stat -c '%n %A %h' *"));
    }

    [Fact]
    public async Task Copied_files_keep_what_they_are_and_come_from_where_the_flags_say()
    {
        using var store = await StoreFixture.StartAsync();
        await store.LoadAsync(TestImages.Busybox());
        await store.BuildAsync(
            """
            FROM busybox AS made
            RUN mkdir /d && echo 1 > /d/one && ln /d/one /d/two && chmod 4711 /d/one && touch -d @99 /d/one
            FROM busybox AS final
            COPY --from=made --link /d/ /d/
            COPY --parents src/./a/b/*.txt src/./c /p/
            COPY --exclude=*.md --exclude=x/deep src /e/
            COPY --chmod=go-r,u+x file*.txt nothing* /m/
            ARG WHO=me
            COPY <<EOF <<"RAW" /here/
            for $WHO
            EOF
            for $WHO
            RAW
            ONBUILD COPY <<EOF /later
            built
            EOF
            FROM final
            RUN cat /later
            """,
            new ChrootRunner(), new() { Context = Stream.Null, Tags = ["kept"] },
            TestImages.TextFile("src/a/b/1.txt", "1"), TestImages.TextFile("src/a/b/2.md", "2"), TestImages.TextFile("src/c/3", "3"),
            TestImages.TextFile("src/x/deep/4", "4"),
            TestImages.TextFile("src/x/5", "5"), TestImages.TextFile("src/top.md", "6"), TestImages.TextFile("file1.txt", "7"));
        Assert.Contains("# Executing 1 build trigger\n", store.Text, StringComparison.Ordinal);
        Assert.Contains("built\n", store.Text, StringComparison.Ordinal);
        Assert.Equal(
            "4711 2 99 d/one\n4711 2 99 d/two\np/a/b/1.txt\np/c/3\ne/a/b/1.txt\ne/a/b/2.md\ne/c/3\ne/x/5\n700 m/file1.txt\nfor me\nfor $WHO\n",
            await store.InOverlayAsync("kept", "cd $M; stat -c '%a %h %Y %n' d/one d/two; find p -type f | LC_ALL=C sort; find e -type f | LC_ALL=C sort; stat -c '%a %n' m/*; cat here/EOF here/RAW"));
        Assert.Null((await store.Store.InspectAsync("kept", default)).Config.OnBuild);
    }

    private static System.Collections.Immutable.ImmutableSortedDictionary<string, string> BuildLabels(string key, string value) =>
        System.Collections.Immutable.ImmutableSortedDictionary<string, string>.Empty.Add(key, value);

    private static System.Collections.Immutable.ImmutableSortedDictionary<string, string?> Args(string key, string? value) =>
        System.Collections.Immutable.ImmutableSortedDictionary<string, string?>.Empty.Add(key, value);
}
