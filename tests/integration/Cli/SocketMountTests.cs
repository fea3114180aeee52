namespace Orchestrator.Tests.Integration.Cli;

public sealed class SocketMountTests
{
    private const string Linking = "env ORCH_LINK_DOCKER_SOCKET=1";

    [Fact]
    public async Task Containers_that_mount_dockers_socket_reach_every_later_daemon()
    {
        await using var host = await CliHost.StartAsync();
        // The host gets a /run of its own, without the machine's Docker or systemd.
        (await host.InsideAsync("mount", "-t", "tmpfs", "run", "/run")).Succeeded();
        var client = (await Shell.RunAsync("sh", ["-c", "command -v docker"])).Succeeded().Output.Trim();
        (await host.OrchAsync(
            "service", "create", "--name", "proxy", "--stop-grace-period", "0s", "--mount", $"type=bind,src={client},dst=/docker",
            "--mount", "type=bind,src=/var/run/docker.sock,dst=/var/run/docker.sock,ro", "busybox", "sleep", "1000")).Succeeded();
        var task = (await host.OrchAsync("ps", "-q")).Output.Trim();
        (await host.OrchAsync("run", "-d", "--name", "monitor", "--restart", "always", "--stop-timeout", "0", "-v", $"{client}:/docker",
            "-v", $"{host.Socket}:/var/run/docker.sock", "busybox", "sleep", "1000")).Succeeded();
        Assert.Contains("/var/run/docker.sock>/var/run/docker.sock", (await host.OrchAsync(
            "inspect", "-f", "{{range .Mounts}}{{.Source}}>{{.Destination}} {{end}}", task)).Output, StringComparison.Ordinal);
        Assert.Equal("", (await host.InsideAsync("ls", "/run")).Output);
        var pids = await host.TaskPidsAsync("proxy");

        await host.KillDaemonAsync();
        var refused = await Shell.RunAsync("nsenter", ["-t", $"{pids.Values.Single()}", "-m", "/docker", "ps"]);
        Assert.Contains("Cannot connect", refused.Error, StringComparison.Ordinal);
        await host.StartDaemonAsync();
        await AskAsync(host, task);
        await host.StopDaemonAsync();
        await host.StartDaemonAsync();
        await AskAsync(host, task);
        await AskAsync(host, "monitor");
        Assert.Equal(pids, await host.TaskPidsAsync("proxy"));
        var mounts = await File.ReadAllLinesAsync($"/proc/{pids.Values.Single()}/mountinfo", TestContext.Current.CancellationToken);
        var mount = Assert.Single(mounts, line => line.Contains("docker.sock", StringComparison.Ordinal));
        Assert.Contains("docker.sock ro", mount, StringComparison.Ordinal);

        // As after a reboot, the daemon starts the container before it serves the API.
        await host.StopDaemonAsync();
        (await host.OrchInsideAsync("system", "teardown", "--keep-data", "--yes", "--exec-root", $"{host.Root}/exec")).Succeeded();
        await host.StartDaemonAsync();
        await AskAsync(host, "monitor");
    }

    [Fact]
    public async Task The_service_offers_dockers_path_while_it_runs()
    {
        Assert.SkipWhen((await Shell.RunAsync("sh", ["-c", "command -v dockerd"])).ExitCode == 0, "Docker is installed on this machine");
        await using var host = await OrchHost.StartAsync();
        (await host.InsideAsync("mount", "-t", "tmpfs", "run", "/run")).Succeeded();
        await host.StopDaemonAsync();
        await host.StartDaemonAsync(starter: Linking);
        (await host.InsideAsync("docker", "-H", "unix:///var/run/docker.sock", "ps")).Succeeded();
        await host.StopDaemonAsync();
        Assert.Equal("", (await host.InsideAsync("ls", "/run")).Output);
    }

    private static Task<ShellResult> AskAsync(OrchHost host, string container) => Shell.EventuallyAsync(
        $"the service's name in {container}", () => host.OrchAsync("exec", container, "/docker", "service", "ls", "--format", "{{.Name}}"),
        ran => ran.Output.Trim() == "proxy", TimeSpan.FromMinutes(1));
}
