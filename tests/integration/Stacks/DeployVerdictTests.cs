namespace Orchestrator.Tests.Integration.Stacks;

public sealed class DeployVerdictTests
{
    [Fact]
    public async Task The_ports_and_logs_of_real_programs_reach_the_terminal()
    {
        await using var host = await OrchHost.StartAsync();
        (await host.OrchAsync("swarm", "init")).Succeeded();
        var (image, file) = (Path.Combine(host.Root, "busybox.tar"), Path.Combine(host.Root, "stack.yml"));
        await File.WriteAllBytesAsync(image, TestImages.Busybox());
        (await host.OrchAsync("load", "-i", image)).Succeeded();
        await File.WriteAllTextAsync(file, """
            services:
              web:
                image: busybox:latest
                command: [sh, -c, "echo up; httpd -p 127.0.0.1:81; exec httpd -f -p 80 -h /etc"]
                ports: [{target: 80, mode: host}]
                deploy: {replicas: 2}
            """);
        var deploy = (await host.OrchAsync("stack", "deploy", "--resolve-image", "never", "-c", file, "one")).Succeeded();
        var addresses = deploy.Output.TrimEnd().Split("\none_web answers at ")[1].Split(", ");
        Assert.Equal(2, addresses.Distinct(StringComparer.Ordinal).Count());
        (await host.FetchInsideAsync($"http://{addresses[1]}/hostname")).Succeeded();
        await Shell.EventuallyAsync("a line of each task", () => host.OrchAsync("stack", "logs", "--no-task-ids", "one"),
            r => r.Succeeded().Output.Split('\n').Count(l => l.StartsWith("one_web.", StringComparison.Ordinal)) == 2);

        (await host.OrchAsync("service", "update", "-d", "--publish-add", "8081:81", "one_web")).Succeeded();
        await Shell.EventuallyAsync("the warning", () => host.OrchAsync("service", "ps", "one_web"),
            r => r.Error.Contains("listens on 81/tcp only on localhost", StringComparison.Ordinal));

        var crash = await host.OrchAsync(
            "service", "create", "--name", "bad", "--no-resolve-image", "--restart-condition", "none", "busybox:latest", "sh", "-c",
            "echo no URL >&2; exit 3");
        Assert.Equal(1, crash.ExitCode);
        Assert.Contains("\n  | no URL\nbad is DOWN (0/1).", crash.Error, StringComparison.Ordinal);

        (await host.OrchAsync("network", "create", "--driver", "bridge", "near")).Succeeded();
        foreach (var client in new[] { "orch", "docker" })
        {
            var refused = await host.ClientAsync(
                client, null, "service", "create", "-d", "--no-resolve-image", "--network", "near", "busybox:latest");
            Assert.Contains("network near cannot be used with services", refused.Error, StringComparison.Ordinal);
        }
    }
}
