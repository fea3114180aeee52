namespace Orchestrator.Tests.Acceptance.Images;

public sealed class PrivateImageTests
{
    private const string Registry = "192.168.200.1:5000", Image = $"{Registry}/team/web:1";

    /// <summary>The password is <c>secret</c>.</summary>
    private const string Users = "ann:$2b$04$HfHXJWzzsqEzirIQEez.2Oms1Eob92eJcDWGmh1XrPJItFffbZZGG\n";

    [Fact]
    public async Task A_plain_deploy_runs_a_private_image_which_outlives_its_login_and_its_node()
    {
        var registry = await ClientPrograms.DebianAsync("docker-registry", "docker-registry");
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(3, "--managers", "1", $"--daemon-arg=--insecure-registry={Registry}");
        await File.WriteAllTextAsync(work.At("users"), Users);
        await File.WriteAllTextAsync(work.At("registry.yml"), $$"""
            version: 0.1
            storage: {inmemory: {} }
            http: {addr: "{{Registry}}"}
            auth: {htpasswd: {realm: test, path: {{work.At("users")}} } }
            """);
        await File.WriteAllTextAsync(work.At("stack.yml"), $"services: {{web: {{image: '{Image}', command: [sleep, '9999']}}}}");
        await lab.Inside("switch").SpawnAsync($"'{registry}' serve {work.At("registry.yml")}");
        var orch = lab.Orch().WithVariable("DOCKER_CONFIG", work.At("config")).WithVariable("ORCH_MONITOR", "1s");
        await orch.EventuallyAsync($"login --username ann --password secret {Registry}");
        await orch.WithInput("FROM busybox:latest\nENV PRIVATE=1").RunAsync($"build -q -t {Image} -");
        await orch.RunAsync($"push -q {Image}");
        await orch.RunAsync($"rmi {Image}");

        // Only workers get the image.
        await orch.RunAsync("node update --availability drain host1");
        await orch.RunAsync($"stack deploy -c {work.At("stack.yml")} app");
        await File.WriteAllTextAsync(work.At("users"), "");
        await orch.RefusedAsync($"pull {Image}", "denied");
        const string Tasks = "service ps --filter desired-state=running --format {{.Node}}={{.CurrentState}} app_web";
        var first = (await orch.EventuallyAsync(Tasks, "=Running")).Split('=')[0];
        await orch.EventuallyAsync($"what-if --lose {first}");

        await lab.PowerOffAsync(first);
        await orch.EventuallyAsync(Tasks, $"{(first == "host2" ? "host3" : "host2")}=Running");
    }
}
