namespace Orchestrator.Tests.Integration.Volumes;

/// <summary>Files in and out of containers, and what they changed.</summary>
public sealed class FileTests : IAsyncLifetime
{
    private OrchHost host = null!;
    private readonly ScratchFolder scratch = new();

    public async ValueTask InitializeAsync()
    {
        Assert.SkipUnless(
            (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':')
                .Any(d => File.Exists(Path.Combine(d, "docker"))), "needs the docker client on PATH");
        host = await CliHost.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        scratch.Dispose();
        if (host is not null)
            await host.DisposeAsync();
    }

    [Theory]
    [InlineData("orch", "running")]
    [InlineData("orch", "created")]
    [InlineData("docker", "running")]
    [InlineData("docker", "created")]
    public async Task Files_go_in_and_come_out_through_volumes_whether_it_runs_or_not(string client, string state)
    {
        (await host.DockerAsync("create", "--init", "--name", "cc", "-v", "data:/data", "--tmpfs", "/mem", "busybox", "sleep", "1000"))
            .Succeeded();
        if (state == "running")
            (await host.DockerAsync("start", "cc")).Succeeded();
        Directory.CreateDirectory(scratch.At("tree/sub"));
        await File.WriteAllTextAsync(scratch.At("tree/sub/f"), "content");
        File.CreateSymbolicLink(scratch.At("tree/link"), "sub/f");
        File.SetUnixFileMode(scratch.At("tree/sub/f"), UnixFileMode.UserRead | UnixFileMode.UserExecute);

        await CopyAsync(client, scratch.At("tree"), "cc:/data");          // a directory that exists: into it
        await CopyAsync(client, scratch.At("tree"), "cc:/tmp/renamed");   // one that does not: under its name
        await CopyAsync(client, scratch.At("tree/."), "cc:/var/www");     // its content
        await CopyAsync(client, scratch.At("tree/sub/f"), "cc:/etc/one"); // a file under another name
        await CopyAsync(client, "cc:/data/tree", scratch.At("back"));
        Assert.Equal("content", await File.ReadAllTextAsync(scratch.At("back/sub/f")));
        Assert.Equal("sub/f", new FileInfo(scratch.At("back/link")).LinkTarget);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserExecute, File.GetUnixFileMode(scratch.At("back/sub/f")));
        foreach (var (there, here) in new[] { ("/tmp/renamed/sub/f", "1"), ("/var/www/link", "2"), ("/etc/one", "3") })
            await CopyAsync(client, $"cc:{there}", scratch.At(here));
        Assert.Equal("content", await File.ReadAllTextAsync(scratch.At("1")));
        Assert.Equal("sub/f", new FileInfo(scratch.At("2")).LinkTarget);
        Assert.Equal("content", await File.ReadAllTextAsync(scratch.At("3")));

        // What went to the volume is in the volume.
        Assert.True(File.Exists($"{host.Root}/data/volumes/data/_data/tree/sub/f"));
        if (state == "created")
            (await host.DockerAsync("start", "cc")).Succeeded();
        Assert.Equal("running\n", (await host.OrchAsync("inspect", "--format", "{{.State.Status}}", "cc")).Output);
    }

    [Fact]
    public async Task A_link_of_the_container_never_leads_to_the_host()
    {
        (await host.DockerAsync("run", "-d", "--init", "--name", "cc", "busybox", "sh", "-c",
            "ln -s / /up; ln -s ../../../../../../.. /tmp/far; ln -s /etc/hostname /tmp/name; sleep 1000"))
            .Succeeded();
        var secret = scratch.At("secret");
        await File.WriteAllTextAsync(secret, "the host's");
        await Shell.EventuallyAsync("the links", () => host.OrchAsync("cp", "cc:/tmp/name", scratch.At("l")), r => r.ExitCode == 0);
        foreach (var path in new[] { $"cc:/up{secret}", $"cc:/tmp/far{secret}", $"cc:/proc/1/root{secret}", "cc:/proc/self/root/etc" })
        {
            var ran = await host.OrchAsync("cp", path, scratch.At("stolen"));
            Assert.True(ran.ExitCode == 1 && !Path.Exists(scratch.At("stolen")), $"{ran}");
        }

        await File.WriteAllTextAsync(scratch.At("in"), "from the host");
        (await host.OrchAsync("cp", scratch.At("in"), "cc:/tmp/far/landed")).Succeeded();
        Assert.False(File.Exists("/landed"));
        (await host.OrchAsync("cp", "-L", "cc:/tmp/name", scratch.At("followed"))).Succeeded();
        Assert.Equal((await host.DockerAsync("inspect", "--format", "{{.Config.Hostname}}", "cc")).Output,
            await File.ReadAllTextAsync(scratch.At("followed")));
    }

    [Fact]
    public async Task A_read_only_or_mismatched_target_is_refused_in_dockers_words()
    {
        (await host.DockerAsync("create", "--name", "cc", "--read-only", "-v", "data:/data:ro", "busybox", "true")).Succeeded();
        await File.WriteAllTextAsync(scratch.At("f"), "x");
        Assert.Contains("read-only", (await host.OrchAsync("cp", scratch.At("f"), "cc:/tmp")).Error, StringComparison.Ordinal);
        Assert.Contains("read-only", (await host.OrchAsync("cp", scratch.At("f"), "cc:/data")).Error, StringComparison.Ordinal);
        Assert.Contains("Could not find the file /nope in container cc", (await host.OrchAsync("cp", "cc:/nope", scratch.At("g"))).Error,
            StringComparison.Ordinal);
        (await host.DockerAsync("create", "--name", "ww", "busybox", "true")).Succeeded();
        Directory.CreateDirectory(scratch.At("passwd"));
        Assert.Contains("cannot overwrite non-directory \"/etc/passwd\" with directory",
            (await host.DockerAsync("cp", scratch.At("passwd"), "ww:/etc")).Error, StringComparison.Ordinal);
        Assert.Contains(
            "No such container: gone", (await host.OrchAsync("cp", "gone:/x", scratch.At("g"))).Error, StringComparison.Ordinal);
        Assert.Contains(
            "copying between containers is not supported", (await host.OrchAsync("cp", "ww:/x", "cc:/y")).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Archives_go_through_pipes()
    {
        (await host.DockerAsync("create", "--name", "cc", "busybox", "true")).Succeeded();
        await File.WriteAllTextAsync(scratch.At("f"), "piped");
        (await Shell.RunAsync("sh", ["-ec", $"tar -C {scratch.Path} -cf - f | {host.CommandLine} cp - cc:/tmp; {host.CommandLine} cp cc:/tmp/f - | tar -C {scratch.Path} --transform=s/f/g/ -xf -"])).Succeeded();
        Assert.Equal("piped", await File.ReadAllTextAsync(scratch.At("g")));
        Assert.Contains("must be a directory",
            (await Shell.RunAsync("sh", ["-c", $"echo x | {host.CommandLine} cp - cc:/etc/passwd"])).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Changes_are_those_of_the_container_alone()
    {
        (await host.DockerAsync("run", "-d", "--name", "cc", "-v", "/v", "busybox", "sh", "-c",
            "echo x > /new; mkdir /tmp/d; echo y > /tmp/d/f; rm /var/www -r; echo z >> /etc/passwd; chmod 700 /root; touch /v/f; rm -r /usr; mkdir /usr; touch /usr/u")).Succeeded();
        (await host.DockerAsync("wait", "cc")).Succeeded();
        string[] wanted = ["C /etc", "C /etc/passwd", "A /new", "C /tmp", "A /tmp/d", "A /tmp/d/f", "C /usr", "A /usr/u", "C /var",
            "D /var/www"];
        Assert.Equal(wanted, (await host.OrchAsync("diff", "cc")).Succeeded().Output.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        Assert.Equal(wanted, (await host.DockerAsync("diff", "cc")).Succeeded().Output.Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }

    [Fact]
    public async Task A_container_becomes_an_image_or_a_tar_and_has_a_size()
    {
        (await host.DockerAsync("run", "-d", "--name", "cc", "-e", "A=1", "busybox", "sh", "-c", "printf 12345 > /new; rm /etc/group"))
            .Succeeded();
        (await host.DockerAsync("wait", "cc")).Succeeded();
        var id = (await host.OrchAsync("commit", "-m", "mine", "-c", "ENV B=2", "-c", "CMD [\"cat\", \"/new\"]", "cc", "made:1"))
            .Succeeded().Output.Trim();
        Assert.Equal($"{id} mine\n", (await host.DockerAsync("image", "inspect", "--format", "{{.Id}} {{.Comment}}", "made:1")).Output);
        (await host.DockerAsync("run", "-d", "--name", "dd", "made:1")).Succeeded();
        (await host.DockerAsync("wait", "dd")).Succeeded();
        Assert.Equal("12345", (await host.DockerAsync("logs", "dd")).Output);
        Assert.Contains(
            "[\"A=1\",", (await host.DockerAsync("inspect", "--format", "{{json .Config.Env}}", "dd")).Output, StringComparison.Ordinal);

        var listed = (await Shell.RunAsync("sh", ["-ec", $"{host.CommandLine} export cc | tar -tf -"])).Succeeded().Output.Split('\n');
        Assert.Contains("new", listed);
        Assert.Contains("bin/busybox", listed);
        Assert.DoesNotContain("etc/group", listed);
        Assert.Equal("5", (await host.DockerAsync("inspect", "-s", "--format", "{{.SizeRw}}", "cc")).Output.Trim());
        Assert.StartsWith("5B (virtual ", (await host.DockerAsync("ps", "-as", "--filter", "name=^cc$", "--format", "{{.Size}}")).Output,
            StringComparison.Ordinal);
        Assert.Contains(
            "Total reclaimed space: 5B", (await host.OrchAsync("system", "prune", "-f")).Succeeded().Output, StringComparison.Ordinal);
    }

    private async Task CopyAsync(string client, string from, string to)
    {
        if (client == "orch")
            (await host.OrchAsync("cp", "-q", from, to)).Succeeded();
        else
            (await host.DockerAsync("cp", "-q", from, to)).Succeeded();
    }
}
