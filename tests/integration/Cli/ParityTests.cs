using static Orchestrator.Tests.Support.Terminal;

namespace Orchestrator.Tests.Integration.Cli;

/// <summary>Small promises of docker's that scripts rely on, by the stock client and by ours.</summary>
public sealed class ParityTests : IAsyncLifetime
{
    private static readonly string[] Clients = ["docker", "orch"];
    private OrchHost host = null!;

    public async ValueTask InitializeAsync()
    {
        StockClient.Require();
        host = await CliHost.StartAsync();
    }

    public ValueTask DisposeAsync() => host?.DisposeAsync() ?? ValueTask.CompletedTask;

    private Task<ShellResult> AskAsync(string client, params string[] words) => host.ClientAsync(client, null, words);

    [Fact]
    public async Task A_program_has_its_own_group_among_the_supplementary_ones_in_runs_and_execs()
    {
        (await host.OrchAsync("run", "-d", "--name", "box", "--init", "busybox", "sleep", "1000")).Succeeded();
        foreach (var client in Clients)
        {
            Assert.Equal(
                "Groups:\t33 567 \n",
                (await AskAsync(
                    client, "run", "--rm", "-u", "1234:567", "--group-add", "33", "busybox", "grep", "Groups", "/proc/self/status"))
                    .Succeeded().Output);
            Assert.Equal("Groups:\t567 \n",
                (await AskAsync(client, "exec", "-u", "1234:567", "box", "grep", "Groups", "/proc/self/status")).Succeeded().Output);
        }
    }

    [Fact]
    public async Task A_range_of_host_ports_gives_each_container_a_free_one_and_says_when_there_is_none()
    {
        foreach (var client in Clients)
        {
            foreach (var port in new[] { 8300, 8301 })
            {
                (await AskAsync(
                    client, "run", "-d", "--init", "--name", $"p{port}", "-p", "127.0.0.1:8300-8301:80", "busybox", "sleep", "1000"))
                    .Succeeded();
                Assert.Equal($"80/tcp -> 127.0.0.1:{port}\n", (await AskAsync(client, "port", $"p{port}")).Succeeded().Output);
            }

            var third = await AskAsync(client, "run", "-d", "--name", "third", "-p", "127.0.0.1:8300-8301:80", "busybox", "sleep", "1000");
            Assert.True(
                third.ExitCode == 125 && third.Error.Contains("no port of 8300-8301/tcp is free", StringComparison.Ordinal), $"{third}");
            (await AskAsync(client, "rm", "-f", "p8300", "p8301", "third")).Succeeded();
        }
    }

    [Fact]
    public async Task What_scripts_inspect_is_there()
    {
        (await host.DockerAsync("run", "-d", "--init", "--name", "up", "-h", "a.example.org", "busybox", "sleep", "1000")).Succeeded();
        (await host.DockerAsync("create", "--name", "made", "busybox", "sh", "-c", "echo a b")).Succeeded();
        foreach (var client in Clients)
        {
            var location = (await AskAsync(client, "inspect", "-f",
                "{{.NetworkSettings.IPAddress}} {{.NetworkSettings.Gateway}} {{.NetworkSettings.MacAddress}}", "up"))
                .Succeeded().Output;
            Assert.Equal(
                location,
                (await AskAsync(client, "inspect", "-f",
                    "{{with .NetworkSettings.Networks.bridge}}{{.IPAddress}} {{.Gateway}} {{.MacAddress}}{{end}}", "up"))
                    .Succeeded().Output);
            Assert.Matches(@"^\d+\.\d+\.\d+\.\d+ \d+\.\d+\.\d+\.1 ", location);
            Assert.Equal(
                "0001-01-01T00:00:00Z 1\n",
                (await AskAsync(client, "inspect", "-f", "{{.State.FinishedAt}} {{len .NetworkSettings.Networks}}", "made"))
                    .Succeeded().Output);
            Assert.Matches(@"^\d+\n$", (await AskAsync(client, "inspect", "-s", "-f", "{{.SizeRootFs}}", "up")).Succeeded().Output);
            Assert.Equal(
                "made bridge \"sh -c 'echo a b'\"\n",
                (await AskAsync(
                    client, "ps", "-a", "--no-trunc", "--filter", "name=made", "--format", "{{.Names}} {{.Networks}} {{.Command}}"))
                    .Succeeded().Output);
            Assert.EndsWith("\ta.example.org a\n", (await AskAsync(client, "exec", "up", "cat", "/etc/hosts")).Succeeded().Output,
                StringComparison.Ordinal);
            Assert.Contains("Published ports are discarded when using host network mode",
                (await AskAsync(client, "create", "--network", "host", "-p", "80:80", "busybox")).Succeeded().Error,
                StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Scripts_find_out_that_they_run_in_a_container_and_it_changes_nothing()
    {
        foreach (var client in Clients)
        {
            Assert.Equal(
                "0 /.dockerenv\n",
                (await AskAsync(client, "run", "--name", "box", "--read-only", "-u", "99", "busybox", "stat", "-c", "%s %n", "/.dockerenv"))
                    .Succeeded().Output);
            Assert.Equal("", (await AskAsync(client, "diff", "box")).Succeeded().Output);
            (await AskAsync(client, "commit", "box", "kept")).Succeeded();
            Assert.Equal("", (await AskAsync(client, "run", "--name", "again", "kept", "ls", "/.dockerenv")).Succeeded().Error);
            Assert.Equal("", (await AskAsync(client, "diff", "again")).Succeeded().Output);
            (await AskAsync(client, "rm", "box", "again")).Succeeded();
        }
    }

    [Fact]
    public async Task Client_side_settings_are_accepted_and_mounts_are_shown_as_in_docker()
    {
        foreach (var client in Clients)
        {
            var (ids, archive) = (Path.Combine(host.Root, client + ".cid"), Path.Combine(host.Root, client + ".quiet.tar"));
            (await AskAsync(client, "run", "-d", "--cidfile", ids, "--init", "--name", "box", "--tmpfs", "/t", "-v",
                "a-volume-with-a-long-name:/v", "busybox", "sleep", "1000"))
                .Succeeded();
            Assert.Equal(
                await File.ReadAllTextAsync(ids) + "\n", (await AskAsync(client, "inspect", "-f", "{{.Id}}", "box")).Succeeded().Output);
            Assert.Equal("a-volume-with-…\n", (await AskAsync(client, "ps", "--format", "{{.Mounts}}")).Succeeded().Output);
            Assert.Equal(
                "67108864 private 1\n",
                (await AskAsync(client, "inspect", "-f", "{{.HostConfig.ShmSize}} {{.HostConfig.IpcMode}} {{len .Mounts}}", "box"))
                    .Succeeded().Output);
            Assert.Contains("No such object: nothing", (await AskAsync(client, "inspect", "nothing")).Error, StringComparison.Ordinal);
            (await AskAsync(client, "save", "-o", archive, "busybox")).Succeeded();
            Assert.Equal("Loaded image: busybox:latest\n", (await AskAsync(client, "load", "-q", "-i", archive)).Succeeded().Output);
            (await AskAsync(client, "rm", "-fv", "box")).Succeeded();
        }
    }

    [Fact]
    public async Task An_init_is_accepted_and_a_taken_port_names_its_container()
    {
        foreach (var client in Clients)
        {
            (await AskAsync(client, "run", "-d", "--init", "--pid", "host", "--name", "first", "-p", "8310:80", "busybox", "sleep", "1000"))
                .Succeeded();
            var second = await AskAsync(client, "run", "--rm", "-p", "8310:80", "busybox", "true");
            Assert.True(second.ExitCode == 125
                && second.Error.Contains("8310/tcp is already published by container first (", StringComparison.Ordinal), $"{second}");
            (await AskAsync(client, "stop", "-t", "5", "first")).Succeeded();
            Assert.Equal("143\n", (await AskAsync(client, "inspect", "-f", "{{.State.ExitCode}}", "first")).Succeeded().Output);
            (await AskAsync(client, "rm", "first")).Succeeded();
        }
    }

    [Fact]
    public async Task A_saved_image_comes_back_by_load()
    {
        foreach (var client in Clients)
        {
            var file = Path.Combine(host.Root, client + ".tar");
            (await AskAsync(client, "tag", "busybox", $"kept:{client}")).Succeeded();
            (await AskAsync(client, "save", "-o", file, $"kept:{client}")).Succeeded();
            (await AskAsync(client, "rmi", $"kept:{client}")).Succeeded();
            Assert.Contains(
                $"Loaded image: kept:{client}", (await AskAsync(client, "load", "-i", file)).Succeeded().Output, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Attaching_draws_the_screen_of_a_program_that_runs_again()
    {
        (await host.OrchAsync(
            "run", "-dit", "--name", "shown", "busybox", "sh", "-c", "trap 'echo drawn' WINCH; echo ready; while :; do sleep 0.1; done"))
            .Succeeded();
        await Shell.EventuallyAsync(
            "its trap", () => host.OrchAsync("logs", "shown"), r => r.Output.Contains("ready", StringComparison.Ordinal));
        foreach (var client in Clients)
        {
            var ran = await Terminal.RunAsync([.. host.Client(client), "attach", "shown"], Expect("drawn"), Type("\u0010\u0011"));
            Assert.Contains("drawn", ran.Output, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task The_build_cache_is_pruned_by_age_and_size_and_by_nothing_else_that_is_asked_for()
    {
        var filtered = await Shell.RunAsync("curl", ["-sS", "-G", "-X", "POST", "--data-urlencode", "filters={\"type\":[\"regular\"]}",
            "--unix-socket", host.Socket, "http://orch/build/prune"]);
        Assert.Contains("invalid filter 'type'", filtered.Output, StringComparison.Ordinal);
        var context = Directory.CreateDirectory(Path.Combine(host.Root, "context")).FullName;
        await File.WriteAllTextAsync(Path.Combine(context, "Dockerfile"), "FROM busybox\nRUN echo a > /a\n");
        (await host.OrchAsync("build", "-q", context)).Succeeded();
        var cached = (await host.OrchAsync("system", "df", "--format", "{{.Type}} {{.TotalCount}}")).Succeeded().Output;
        Assert.DoesNotContain("Build Cache 0", cached, StringComparison.Ordinal);
        (await host.OrchAsync("system", "prune", "-f", "--filter", "until=1h")).Succeeded();
        (await host.DockerAsync("system", "prune", "-f", "--filter", "label=nobody")).Succeeded(); // the cache has no labels
        (await host.OrchAsync("builder", "prune", "-f", "--keep-storage", "1g", "--min-free-space", "1b")).Succeeded();
        (await host.DockerAsync("builder", "prune", "-f", "--keep-storage", "1g")).Succeeded();
        Assert.Equal(cached, (await host.OrchAsync("system", "df", "--format", "{{.Type}} {{.TotalCount}}")).Succeeded().Output);
        (await host.OrchAsync("system", "prune", "-f")).Succeeded();
        Assert.Contains("Build Cache 0", (await host.OrchAsync("system", "df", "--format", "{{.Type}} {{.TotalCount}}")).Succeeded().Output,
            StringComparison.Ordinal);
    }
}
