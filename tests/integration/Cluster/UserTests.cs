namespace Orchestrator.Tests.Integration.Cluster;

/// <summary>Users come from the worker's network to the manager's port. The deployer's task runs on the worker.</summary>
public sealed class UserTests
{
    private const string StackFile = """
        services:
          web:
            build: .
            command: sh -c "echo up; exec sleep 600"
            stop_signal: SIGKILL
            environment: [PASSWORD=hunter2]
            deploy:
              placement:
                constraints: [node.role == worker]
        """;

    [Fact]
    public async Task A_deployer_and_a_viewer_get_their_roles_rights_with_both_clients_until_they_are_removed()
    {
        Assert.SkipUnless(ClientPrograms.Has("docker"), "needs the docker client on PATH");
        await using var world = await ClusterWorld.StartAsync(managers: 1, workers: 1);
        await world.LoadBusyboxAsync();
        var (admin, folder) = (world[0], Directory.CreateDirectory(Path.Combine(world[0].Root, "ci")).FullName);
        var (file, stack) = (Path.Combine(admin.Root, "ci.dockercontext"), Path.Combine(folder, "stack.yml"));
        var ci = (await admin.OrchAsync("user", "create", "ci", "--role", "deployer", "--stack", "shop", "-o", file)).Succeeded().Output;
        var eve = (await admin.OrchAsync("user", "create", "eve", "--role", "viewer")).Succeeded().Output;
        (await admin.OrchAsync("service", "create", "-d", "--name", "bank", "--stop-signal", "KILL", "busybox", "sleep", "600"))
            .Succeeded();
        Task<ShellResult> OrchAsync(string token, params string[] words) =>
            world[1].InsideAsync(["env", $"ORCH_TOKEN={token}", OrchBinary.Client, .. words]);
        Task<ShellResult> DockerAsync(params string[] words) =>
            world[1].InsideAsync(["env", "-u", "DOCKER_HOST", "docker", "--config", Path.Combine(admin.Root, "docker"), .. words]);

        await File.WriteAllTextAsync(stack, StackFile, CancellationToken.None);
        await File.WriteAllTextAsync(Path.Combine(folder, "Dockerfile"), "FROM busybox\nCOPY stack.yml /\n", CancellationToken.None);
        (await OrchAsync(ci, "stack", "deploy", "--detach=false", "-c", stack, "shop")).Succeeded();
        (await DockerAsync("context", "import", "cluster", file)).Succeeded();
        (await DockerAsync("context", "use", "cluster")).Succeeded();

        Assert.Equal("shop_web\n", (await DockerAsync("service", "ls", "--format", "{{.Name}}")).Succeeded().Output);
        Assert.Equal("hunter2\n", (await DockerAsync("exec", "shop_web.1", "sh", "-c", "echo $PASSWORD")).Succeeded().Output);
        Refused("privileged exec", await DockerAsync("exec", "--privileged", "shop_web.1", "id"));
        Refused("No such container", await OrchAsync(ci, "exec", "bank.1", "id"));
        Refused("needs an admin", await DockerAsync("run", "--rm", "busybox", "true"));
        Refused("bind:/", await DockerAsync("service", "update", "-d", "--mount-add", "type=bind,src=/,dst=/host", "shop_web"));
        Assert.Contains("PASSWORD=(hidden)", (await OrchAsync(eve, "inspect", "shop_web.1")).Succeeded().Output, StringComparison.Ordinal);
        Refused("is a viewer", await OrchAsync(eve, "exec", "shop_web.1", "id"));
        Assert.Contains("user:ci", (await admin.OrchAsync("events", "--audit")).Succeeded().Output, StringComparison.Ordinal);

        Task<ShellResult>[] open =
        [
            OrchAsync(ci, "service", "logs", "-f", "shop_web"), OrchAsync(ci, "events"),
            DockerAsync("exec", "shop_web.1", "sh", "-c", "touch /entered; sleep 600"),
        ];
        await Shell.EventuallyAsync("the exec runs", () => admin.OrchAsync("exec", "shop_web.1", "ls", "/entered"), r => r.ExitCode == 0);
        (await admin.OrchAsync("user", "rm", "ci")).Succeeded();
        await Task.WhenAll(open);
        Refused("was removed", await OrchAsync(ci, "service", "ls"));
        Refused("was removed", await DockerAsync("service", "ls"));
        (await OrchAsync(eve, "service", "ls")).Succeeded();

        (await admin.OrchAsync("user", "update", "eve", "--expires", "2s")).Succeeded();
        await OrchAsync(eve, "events");
        Refused("user eve expired at", await OrchAsync(eve, "service", "ls"));
        Assert.StartsWith("expired ", (await admin.OrchAsync("user", "ls", "--format", "{{.ExpiresAt}}")).Output, StringComparison.Ordinal);
    }

    private static void Refused(string reason, ShellResult result)
    {
        Assert.Contains(reason, result.Error, StringComparison.Ordinal);
        Assert.NotEqual(0, result.ExitCode);
    }
}
