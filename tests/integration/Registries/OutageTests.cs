using System.Diagnostics;

namespace Orchestrator.Tests.Integration.Registries;

/// <summary>Deploys while a registry fails in each way. The stack <c>old</c> has run the tag 1, and runs the tag 2.</summary>
public sealed class OutageTests : IAsyncLifetime
{
    private OrchHost host = null!;
    private string address = "";

    public async ValueTask InitializeAsync() => host = await CliHost.StartAsync();

    public ValueTask DisposeAsync() => host?.DisposeAsync() ?? ValueTask.CompletedTask;

    [Fact]
    public async Task What_runs_stays_or_rolls_back_and_a_new_image_fails_the_deploy_before_any_change()
    {
        await PrepareAsync();
        List<string> rows = [];
        foreach (var (status, advice) in new[]
        {
            ("401", "orch login"), ("404", "or push the image"), ("429", "higher limit"), ("503", "when the registry works"),
            ("silence", "did not respond"),
        })
        {
            using var registry = await StartFailingAsync(status);
            try
            {
                var deploys = await Task.WhenAll(
                    DeployAsync("new", "1"), DeployAsync("old", "2"), DeployAsync("old", "3"), DeployAsync("old", "2", "--pull"));
                Assert.All(deploys, ran => Assert.Contains(advice, ran.Error, StringComparison.Ordinal));
                var row = $"{status}: first {deploys[0].ExitCode} {await RunningAsync("new")}, unchanged {deploys[1].ExitCode}, "
                    + $"changed {deploys[2].ExitCode}, pull {deploys[3].ExitCode} {await RunningAsync("old")}";
                rows.Add($"{row}, rollback {await RollBackAsync()}, again {await RollBackAsync()}");
            }
            finally
            {
                registry.Kill(entireProcessTree: true);
                await registry.WaitForExitAsync(TestContext.Current.CancellationToken);
            }
        }

        Assert.Equal(
            [
                "401: first 1 none, unchanged 0, changed 1, pull 1 box:2, rollback 0 box:1, again 0 box:2",
                "404: first 1 none, unchanged 0, changed 1, pull 1 box:2, rollback 0 box:1, again 0 box:2",
                "429: first 1 none, unchanged 0, changed 1, pull 1 box:2, rollback 0 box:1, again 0 box:2",
                "503: first 1 none, unchanged 0, changed 1, pull 1 box:2, rollback 0 box:1, again 0 box:2",
                "silence: first 1 none, unchanged 0, changed 1, pull 1 box:2, rollback 0 box:1, again 0 box:2",
            ],
            rows);
    }

    /// <summary>The host keeps its copy of each tag, which is no substitute for the registry's response.</summary>
    private async Task PrepareAsync()
    {
        await using var registry = await RegistryServer.StartAsync(host: host);
        address = registry.Address;
        foreach (var tag in (string[])["1", "2", "3"])
        {
            (await host.OrchAsync("tag", "busybox", $"{address}/box:{tag}")).Succeeded();
            (await host.OrchAsync("push", "-q", $"{address}/box:{tag}")).Succeeded();
            await CliHost.WriteAsync(
                host, $"{tag}.yml", $"services: {{web: {{image: '{address}/box:{tag}', command: sleep 1d, init: true}}}}");
        }

        (await DeployAsync("old", "1")).Succeeded();
        (await DeployAsync("old", "2")).Succeeded();
    }

    /// <summary>The daemon tries TLS first, and the plain response ends that attempt.</summary>
    private async Task<Process> StartFailingAsync(string status)
    {
        var response = status == "silence" ? "" : $@"printf 'HTTP/1.1 {status} No\r\nContent-Length: 0\r\nConnection: close\r\n\r\n'; ";
        string[] command =
            [.. host.Inside, "/bin/busybox", "nc", "-ll", "-p", address.Split(':')[1], "-e", "/bin/sh", "-c", $"{response}cat >/dev/null"];
        var registry = Process.Start(command[0], command[1..]);
        const int refused = 7;
        await Shell.EventuallyAsync(
            "a listening registry", () => host.InsideAsync("curl", "-s", "--max-time", "1", $"http://{address}/v2/"),
            r => r.ExitCode != refused);
        return registry;
    }

    private Task<ShellResult> DeployAsync(string stack, string tag, params string[] flags) =>
        host.OrchAsync(["stack", "deploy", "-q", .. flags, "-c", Path.Combine(host.Root, $"{tag}.yml"), stack]);

    private async Task<string> RollBackAsync() =>
        $"{(await host.OrchAsync("service", "rollback", "-q", "old_web")).ExitCode} {await RunningAsync("old")}";

    private async Task<string> RunningAsync(string stack)
    {
        var listed = await host.OrchAsync("ps", "--filter", $"label=com.docker.stack.namespace={stack}", "--format", "{{.Image}}");
        return listed.Succeeded().Output.Trim() is { Length: > 0 } image ? image.Split('@')[0][(address.Length + 1)..] : "none";
    }
}
