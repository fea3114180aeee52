using System.Formats.Tar;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Worker.Images.Build;

namespace Orchestrator.Tests.Integration.Hosts;

/// <summary>RUN steps as the host's containers.</summary>
[Collection("hosts")]
public sealed class BuildStepTests
{
    [Fact]
    public async Task A_built_image_runs_and_holds_what_its_step_changed_and_nothing_else()
    {
        await using var world = await HostWorld.StartAsync();
        // Only what the shell needs: the runner has to make every place that it mounts on.
        await BuildAsync(world, "base", "FROM scratch\nCOPY --from=busybox:latest /bin /bin\nCOPY --from=busybox:latest /var /var\n");
        await BuildAsync(world, "made", """
            FROM base
            RUN grep -E ' / overlay ' /proc/mounts > /mounted && echo made > /made && mkdir /var/kept && mv /var/www /var/web
            CMD ["cat", "/made"]
            """);

        var id = await world.RunAsync(new ContainerCreateRequest { Image = "made" });
        Assert.Equal(0, (await world.EndAsync(id)).ExitCode);
        Assert.Equal("made\n", await world.OutputAsync(id));
        var mounted = await world.RunAsync(new ContainerCreateRequest { Image = "made", Cmd = ["cat", "/mounted"] });
        await world.EndAsync(mounted);
        var options = await world.OutputAsync(mounted);
        Assert.DoesNotContain("redirect_dir=on", options, StringComparison.Ordinal);
        Assert.DoesNotContain("metacopy=on", options, StringComparison.Ordinal);

        Assert.Equal(["made", "mounted", "var/", "var/kept/", "var/web/", "var/.wh.www"], await LayerAsync(world, "made"));
    }

    [Fact]
    public async Task A_failing_step_ends_the_build_with_its_output_and_leaves_nothing()
    {
        await using var world = await HostWorld.StartAsync();
        var failure = await Assert.ThrowsAsync<ImageException>(
            () => BuildAsync(world, "bad", "FROM busybox:latest\nRUN echo why; exit 4\n"));
        Assert.Contains("non-zero code: 4", failure.Message, StringComparison.Ordinal);
        Assert.Contains("why", world.Output, StringComparison.Ordinal);
        Assert.Empty(await world.Host.Networks.ListSandboxesAsync(HostWorld.Soon));
        Assert.Empty(Directory.EnumerateFileSystemEntries($"{world.Root}/run/build"));
        Assert.DoesNotContain(await world.TracesAsync(), t => t.Contains("overlay", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Mounts_of_a_step_are_there_while_it_runs_and_not_in_its_layer()
    {
        await using var world = await HostWorld.StartAsync();
        const string text = """
            FROM busybox:latest AS tools
            RUN mkdir /t && echo tool > /t/f && ln -s /etc/passwd /t/link
            FROM busybox:latest
            RUN --mount=type=cache,id=keep,target=/c echo more >> /c/x && cat /c/x
            RUN --mount=type=bind,target=/ctx --mount=from=tools,source=/t,target=/tools cat /ctx/file /tools/f > /seen && grep -q root /tools/link && ! touch /ctx/no
            RUN --mount=type=bind,target=/ctx,rw touch /ctx/yes
            RUN --mount=type=tmpfs,target=/tmp/fast,size=1m touch /tmp/fast/x && grep -q /tmp/fast /proc/mounts
            RUN --mount=type=secret,id=token,target=/run/t --mount=type=secret,id=token,env=TOKEN test "$(cat /run/t)" = "$TOKEN" && echo "${#TOKEN} letters" >> /seen
            RUN --mount=type=secret,id=other --mount=type=ssh test -z "$SSH_AUTH_SOCK" && test ! -e /run/secrets/other
            RUN <<EOF
            #!/bin/awk -f
            BEGIN { print "awk" >> "/seen" }
            EOF
            """;
        await BuildAsync(world, "mounts", text, secret: "hidden!");
        Assert.Contains("more\n", world.Output, StringComparison.Ordinal);
        await BuildAsync(world, "again", text.Replace("cat /c/x", "cat /c/x; echo again", StringComparison.Ordinal), secret: "changed");
        Assert.Contains("more\nmore\nagain\n", world.Output, StringComparison.Ordinal);
        var id = await world.RunAsync(
            new ContainerCreateRequest
            {
                Image = "mounts", Cmd = ["sh", "-c", "cat /seen; ls -d /c /ctx /tools /tmp/fast /run/t 2>/dev/null"],
            });
        await world.EndAsync(id);
        Assert.Equal("the file\ntool\n7 letters\nawk\n", await world.OutputAsync(id));

        using var saved = new MemoryStream();
        await world.Host.Images.SaveAsync(["mounts"], saved, HostWorld.Soon);
        Assert.True(saved.ToArray().AsSpan().IndexOf("hidden!"u8) < 0);
        Assert.Contains("the step requires the secret gone", (await Assert.ThrowsAsync<ImageException>(
            () => BuildAsync(world, "bad", "FROM busybox:latest\nRUN --mount=type=secret,id=gone,required true\n"))).Message,
            StringComparison.Ordinal);
        Assert.True((await world.Host.Builds.PruneBuildCacheAsync(DateTimeOffset.MaxValue, HostWorld.Soon)).SpaceReclaimed > 0);
        Assert.Empty(world.Host.Builds.BuildCache());
        Assert.Empty(Directory.EnumerateFileSystemEntries($"{world.DataRoot}/build"));
    }

    [Fact]
    public async Task A_step_has_the_network_hosts_and_limits_of_the_build()
    {
        await using var world = await HostWorld.StartAsync();
        const string text = """
            FROM busybox:latest
            RUN grep -c 10.9.8 /etc/hosts && ulimit -n && ls /sys/class/net | tr '\n' ' ' && df /dev/shm | tail -1 | awk '{print $2}'
            RUN --network=none ls /sys/class/net | tr '\n' ' '
            """;
        var host = new HostConfig
        {
            ExtraHosts = ["a:10.9.8.1", "b:10.9.8.2"], Ulimits = [new Ulimit { Name = "nofile", Soft = 99, Hard = 99 }], ShmSize = 1 << 20,
        };
        await BuildAsync(world, "limits", text, request => request with { Host = host });
        Assert.Contains("2\n99\neth0 lo 1024\n", world.Output, StringComparison.Ordinal);
        Assert.Contains("\nlo  ---> Removed", world.Output, StringComparison.Ordinal);
        var refusal = await Assert.ThrowsAsync<ImageException>(
            () => BuildAsync(world, "bad", "FROM busybox:latest\nRUN --network=host true\n"));
        Assert.StartsWith("Dockerfile:2: RUN --network=host needs the permission network.host", refusal.Message, StringComparison.Ordinal);
        Assert.NotEmpty(world.Host.BuildRunner.Check(new HostConfig { Memory = 1, CpuShares = -1 }));
    }

    private static Task<string> BuildAsync(
        HostWorld world, string tag, string dockerfile, Func<BuildRequest, BuildRequest>? change = null, string? secret = null)
    {
        var extras = secret is null ? [] : ModelJson.Write(
            new BuildExtras { Secrets = new Dictionary<string, byte[]> { ["token"] = System.Text.Encoding.UTF8.GetBytes(secret) } });
        var context = TestImages.Tar([TestImages.TextFile("Dockerfile", dockerfile), TestImages.TextFile("file", "the file\n")]);
        var request = new BuildRequest { Context = new MemoryStream([.. extras, .. context]), ExtrasLength = extras.Length, Tags = [tag] };
        return world.Host.Builds.BuildAsync(change?.Invoke(request) ?? request, world.Host.BuildRunner, world, HostWorld.Soon);
    }

    /// <summary>Names in the topmost layer of an image.</summary>
    private static async Task<string[]> LayerAsync(HostWorld world, string image)
    {
        using var archive = new MemoryStream();
        await world.Host.Images.SaveAsync([image], archive, HostWorld.Soon);
        archive.Position = 0;
        var top = (await world.Host.Images.InspectAsync(image, HostWorld.Soon)).DiffIds[^1]["sha256:".Length..];
        await using var files = new TarReader(archive);
        while (await files.GetNextEntryAsync(copyData: true) is { } file)
        {
            if (!file.Name.EndsWith(top, StringComparison.Ordinal) || file.DataStream is null)
                continue;
            var names = new List<string>();
            await using var layer = new TarReader(file.DataStream);
            while (await layer.GetNextEntryAsync() is { } entry)
                names.Add(entry.Name);
            return [.. names];
        }

        throw new InvalidOperationException($"no layer {top} in the archive of {image}");
    }
}
