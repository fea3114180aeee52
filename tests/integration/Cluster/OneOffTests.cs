namespace Orchestrator.Tests.Integration.Cluster;

/// <summary>The client calls the manager, and the service is on the worker, on a network that is not attachable.</summary>
public sealed class OneOffTests
{
    private const string StackFile = """
        services:
          my.api:
            image: busybox
            command: sh -c "echo ${GREETING:?} >/data/index.html; exec httpd -f -p 127.0.0.1:80 -h /data"
            stop_signal: SIGKILL
            volumes: [data:/data]
            deploy:
              update_config: {monitor: 1ms}
              placement:
                constraints: [node.role == worker]
        volumes:
          data:
        """;

    [Fact]
    public async Task A_command_and_a_forwarded_port_reach_a_service_on_another_node()
    {
        await using var world = await ClusterWorld.StartAsync(managers: 1, workers: 1);
        await world.LoadBusyboxAsync();
        var (manager, stack) = (world[0], Path.Combine(world[0].Root, "stack.yml"));
        var token = (await manager.OrchAsync("user", "create", "ann", "--role", "deployer", "--stack", "shop")).Succeeded().Output.Trim();
        await File.WriteAllTextAsync(stack, StackFile, CancellationToken.None);
        (await manager.OrchAsync("stack", "env", "set", "shop", "GREETING=hello")).Succeeded();
        (await manager.OrchAsync("stack", "deploy", "--detach=false", "--resolve-image=never", "-c", stack, "shop")).Succeeded();
        Task<ShellResult> RunAsync(string script) =>
            manager.InsideAsync(["env", $"ORCH_TOKEN={token}", $"ORCH={OrchBinary.Client}", $"DIR={manager.Root}", "sh", "-c", script]);

        var ran = await RunAsync("""
            echo input | $ORCH service run -i shop_my.api -- \
                sh -c 'cat - /data/index.html; nslookup -type=a tasks.my.api >/dev/null && exit 7'
            """);
        Assert.Equal((7, "input\nhello\n"), (ran.ExitCode, ran.Output));

        // The command waits for a reader that sleeps, so its last line is not written before that reader begins.
        ran = await RunAsync("""
            $ORCH service run shop_my.api -- sh -c 'head -c 30000000 /dev/zero; echo written >&2' 2>$DIR/error |
                (head -c 1 >/dev/null; sleep 2; cat $DIR/error; cat >/dev/null; echo read)
            """);
        Assert.Equal("read\n", ran.Output);

        ran = await RunAsync("""
            $ORCH forward 8080:shop_my.api:80 >$DIR/forward & forward=$!
            until [ -s $DIR/forward ] || ! kill -0 $forward; do sleep 0.1; done
            busybox wget -q -O - http://127.0.0.1:8080; kill $forward; wait
            """);
        Assert.Equal("hello\n", ran.Output);

        Assert.DoesNotContain(".run.", (await world[1].OrchAsync("ps", "--all")).Succeeded().Output, StringComparison.Ordinal);
        (await manager.OrchAsync("stack", "rm", "shop")).Succeeded();
    }
}
