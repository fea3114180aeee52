using Orchestrator.Linux;

namespace Orchestrator.Tests.Integration.Hosts;

/// <summary>Containers on a host with AppArmor.</summary>
public sealed class AppArmorTests
{
    private const string Label = "/proc/self/attr/apparmor/current";
    private const string Default = "orch-default (enforce)";

    public AppArmorTests() => Assert.SkipUnless(
        SecurityModules.IsAppArmorEnabled() && SecurityModules.HasAppArmorFiles() && File.Exists("/sbin/apparmor_parser"),
        "needs a kernel that uses AppArmor, and apparmor_parser: scripts/prove-hosts runs this on Debian");

    [Fact]
    public async Task Containers_and_their_execs_health_checks_and_build_steps_run_under_the_default_profile()
    {
        await using var host = await CliHost.StartAsync();
        Assert.Contains("name=apparmor", await OutputAsync(host, "info"), StringComparison.Ordinal);
        await OutputAsync(
            host, "run", "-d", "--name", "web", "--init", "--cap-add", "SYS_ADMIN", "--security-opt", "systempaths=unconfined",
            "--health-cmd", $"grep orch-default {Label}", "--health-interval", "1s", "busybox", "sleep", "1000");
        Assert.Equal(
            $"{Default}\n{Default}\nsignals\nno mount\nno sysctl",
            await OutputAsync(host, "exec", "web", "sh", "-c", $"""
                cat /proc/1/attr/apparmor/current {Label}; kill -CONT 1 && echo signals
                mount -t tmpfs x /tmp 2>/dev/null || echo no mount; (: >>/proc/sys/kernel/hostname) 2>/dev/null || echo no sysctl
                """));
        await Shell.EventuallyAsync(
            "a healthy container", () => OutputAsync(host, "inspect", "-f", "{{.AppArmorProfile}} {{.State.Health.Status}}", "web"),
            state => state == "orch-default healthy");
        await OutputAsync(host, "stop", "-t", "600", "web");
        Assert.Equal("143", await OutputAsync(host, "inspect", "-f", "{{.State.ExitCode}}", "web"));

        Directory.CreateDirectory($"{host.Root}/context");
        await CliHost.WriteAsync(host, "context/Dockerfile", $"FROM busybox\nRUN grep orch-default {Label}\n");
        await OutputAsync(host, "build", $"{host.Root}/context");
    }

    [Fact]
    public async Task Options_of_containers_and_stack_files_choose_another_profile()
    {
        await using var host = await CliHost.StartAsync();
        var name = $"orch-test-{Guid.NewGuid():N}";
        var profile = await CliHost.WriteAsync(host, "profile", $"profile {name} flags=(attach_disconnected) {{\n file,\n signal,\n}}\n");
        var missing = await host.OrchAsync("run", "--security-opt", $"apparmor={name}", "busybox", "true");
        Assert.Contains($"AppArmor profile '{name}' is not loaded on this host", missing.Error, StringComparison.Ordinal);
        (await Shell.RunAsync("/sbin/apparmor_parser", ["-rK", profile])).Succeeded();
        try
        {
            Assert.Equal("unconfined", await OutputAsync(host, "run", "--privileged", "busybox", "cat", Label));
            Assert.Equal(
                $"{name} (enforce)", await OutputAsync(host, "run", "--security-opt", $"apparmor={name}", "busybox", "cat", Label));
            var stack = await CliHost.WriteAsync(host, "stack.yml", $$"""
                services:
                  named: {image: busybox, command: [sleep, "1000"], security_opt: ["apparmor:{{name}}"]}
                  free: {image: busybox, command: [sleep, "1000"], security_opt: ["apparmor:unconfined"]}
                """);
            await OutputAsync(host, "stack", "deploy", "-c", stack, "s");
            foreach (var (service, label) in new[] { ("s_named", $"{name} (enforce)"), ("s_free", "unconfined") })
                Assert.Equal(label, await OutputAsync(host, "exec", await OutputAsync(host, "ps", "-qf", $"name={service}"), "cat", Label));
        }
        finally
        {
            await Shell.RunAsync("/sbin/apparmor_parser", ["-R", profile]);
        }
    }

    private static async Task<string> OutputAsync(OrchHost host, params string[] arguments) =>
        (await host.OrchAsync(arguments)).Succeeded().Output.Trim();
}
