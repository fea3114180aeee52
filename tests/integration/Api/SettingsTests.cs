using System.Text.Json;

namespace Orchestrator.Tests.Integration.Api;

/// <summary>The configuration file of a running daemon, and what an administrator sees of the daemon.</summary>
public sealed class SettingsTests
{
    [Fact]
    public async Task A_changed_file_takes_effect_without_a_restart_and_a_broken_one_changes_nothing()
    {
        await using var host = await OrchHost.StartAsync();
        await host.StopDaemonAsync();
        var file = $"{host.Root}/daemon.json";
        await File.WriteAllTextAsync(file, """{"labels": ["disk=hdd"], "log-format": "json"}""");
        // A collector is here too, because it must be there before the daemon starts. It takes one report.
        var collector = Shell.RunAsync(host.Inside[0],
            [.. host.Inside[1..], "busybox", "timeout", "300", "busybox", "nc", "-l", "-p", "4318"],
            "HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n");
        await host.StartDaemonAsync($"--config-file {file} --otlp-endpoint http://127.0.0.1:4318", starter: "nohup");
        Assert.Matches("(?s)^POST /v1/metrics HTTP/1.1\r\n.*swarm_node_manager", (await collector).Succeeded().Output);
        (await host.OrchAsync("swarm", "init")).Succeeded();
        Assert.Equal("[disk=hdd]\n", await LabelsAsync());

        await File.WriteAllTextAsync(file, """{"labels": ["disk=ssd"], "log-driver": "none", "insecure-registries": ["r.example:5000"]}""");
        await HangUpAsync("until the daemon is restarted: log-format, log-driver");
        Assert.Equal("[disk=ssd]\n", await LabelsAsync());
        Assert.Contains("Read the settings again. Changed: labels, insecure-registries", host.DaemonLog, StringComparison.Ordinal);
        var reload = (await host.OrchAsync("events", "--since", "1h", "--until", "0s", "--filter", "type=daemon", "--format",
            "{{.Action}} {{index .Actor.Attributes \"insecure-registries\"}}"))
            .Succeeded();
        Assert.Equal("reload [\"r.example:5000\"]\n", reload.Output);
        await Shell.EventuallyAsync("the label in the cluster",
            () => host.OrchAsync("node", "inspect", "self", "--format", "{{.Description.Engine.Labels.disk}}"), r => r.Output == "ssd\n");

        await File.WriteAllTextAsync(file, """{"labels": ["disk"]}""");
        await HangUpAsync($"{file}:1:12: labels: 'disk' is not key=value");
        Assert.Equal("[disk=ssd]\n", await LabelsAsync());
        Assert.All(host.DaemonLog.Split('\n', StringSplitOptions.RemoveEmptyEntries).SkipWhile(l => l[0] != '{'),
            line => JsonDocument.Parse(line).Dispose());

        async Task<string> LabelsAsync() => (await host.OrchAsync("info", "--format", "{{.Labels}}")).Succeeded().Output;
        async Task HangUpAsync(string response)
        {
            (await Shell.RunAsync("kill", ["-HUP", $"{host.DaemonPid}"])).Succeeded();
            await Shell.EventuallyAsync(
                response, () => Task.FromResult(host.DaemonLog), log => log.Contains(response, StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task A_build_gets_no_entitlement_that_the_daemon_withholds()
    {
        await using var host = await OrchHost.StartAsync();
        await host.StopDaemonAsync();
        await host.StartDaemonAsync("--builder-network-host=false --builder-security-insecure=false");
        await CliHost.LoadBusyboxAsync(host);
        foreach (var (step, flag, key) in new[]
        {
            ("--security=insecure", "--allow=security.insecure", "security-insecure"),
            ("--network=host", "--allow=network.host", "network-host"), ("", "--network=host", "network-host"),
        })
        {
            var built = await host.ClientAsync("orch", $"FROM busybox\nRUN {step} true\n", "build", flag, "-");
            Assert.NotEqual(0, built.ExitCode);
            Assert.Contains($"builder.entitlements.{key} is false", built.Error, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task An_administrator_sees_metrics_readiness_and_the_audit_trail()
    {
        await using var host = await OrchHost.StartAsync();
        (await host.OrchAsync("swarm", "init")).Succeeded();
        (await host.ClientAsync("orch", "hunter2", "secret", "create", "password", "-")).Succeeded();
        var trail = (await host.OrchAsync(
            "events", "--audit", "--format", "{{.Type}} {{.Action}} {{.Actor.Attributes.name}} by {{.Actor.Attributes.by}}"))
            .Succeeded();
        Assert.Equal("secret create password by root\n", trail.Output);

        var metrics = await Shell.EventuallyAsync("a ready node", async () => (await FetchAsync("metrics")).Output.Split('\n'),
            lines => lines.Contains("swarm_manager_nodes{state=\"ready\"} 1"));
        Assert.Contains("swarm_manager_secrets_total 1", metrics);
        Assert.Contains("swarm_manager_leader 1", metrics);
        Assert.Contains(
            metrics, line => line.StartsWith("orch_raft_journal_commit_seconds_count ", StringComparison.Ordinal)
                && !line.EndsWith(" 0", StringComparison.Ordinal));
        Assert.Equal("ready\n", (await FetchAsync("readyz")).Output);

        Task<ShellResult> FetchAsync(string path) => Shell.RunAsync("curl", ["-sS", "--fail", "--unix-socket", host.Socket, $"http://orch/{path}"]);
    }
}
