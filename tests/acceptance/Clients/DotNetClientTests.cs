using DotNet.Testcontainers.Builders;
using DotNet.Testcontainers.Configurations;
using Readiness = DotNet.Testcontainers.Builders.Wait;

namespace Orchestrator.Tests.Acceptance.Clients;

/// <summary>Docker.DotNet, and Testcontainers for .NET.</summary>
public sealed class DotNetClientTests
{
    [Fact]
    public async Task A_journey_with_Docker_DotNet_has_no_wrong_step()
    {
        await using var journey = await Journey.BeginAsync();
        await journey.RunAsync(
            "dotnet", [Path.Combine(AppContext.BaseDirectory, "../../DockerDotNet/release/Orchestrator.Tests.DockerDotNet.dll")]);
        journey.Finish();
    }

    [Fact]
    public async Task A_journey_with_Testcontainers_has_no_wrong_step()
    {
        await using var journey = await Journey.BeginAsync();
        // The cleaner's image would come from a registry. Published ports are on the host's address, not on this machine's.
        TestcontainersSettings.ResourceReaperEnabled = false;
        TestcontainersSettings.DockerHostOverride = journey.Host.Address;
        var endpoint = new Uri($"unix://{journey.Host.Socket}");
        using var http = new HttpClient();
        string[] page = ["sh", "-c", "echo page > /index.html; echo ready; exec httpd -f -p 80 -h /"];

        await journey.StepAsync("a container is ready when its port answers", async () =>
        {
            await using var web = new ContainerBuilder("busybox").WithDockerEndpoint(endpoint).WithCommand(page).WithEnvironment("A", "1")
                .WithPortBinding(80, assignRandomHostPort: true)
                .WithResourceMapping("copied before the start"u8.ToArray(), FilePath.Of("/note"))
                .WithWaitStrategy(Readiness.ForUnixContainer().UntilHttpRequestIsSucceeded(r => r.ForPort(80))).Build();
            await web.StartAsync();
            Assert.Equal("page\n", await http.GetStringAsync(new Uri($"http://{web.Hostname}:{web.GetMappedPublicPort(80)}/")));
            var ran = await web.ExecAsync(["sh", "-c", "echo $A; cat /note; echo bad >&2; exit 3"]);
            Assert.Equal((3L, "1\ncopied before the start", "bad\n"), (ran.ExitCode, ran.Stdout, ran.Stderr));
            await web.CopyAsync("later"u8.ToArray(), "/tmp/later");
            Assert.Equal("later"u8.ToArray(), await web.ReadFileAsync("/tmp/later"));
            Assert.Equal("ready\n", (await web.GetLogsAsync(timestampsEnabled: false)).Stdout);
            await web.PauseAsync();
            await web.UnpauseAsync();
            await web.StopAsync();
        });
        await journey.StepAsync("containers find each other on a network", async () =>
        {
            await using var net = new NetworkBuilder().WithDockerEndpoint(endpoint).Build();
            await using var db = new ContainerBuilder("busybox").WithDockerEndpoint(endpoint).WithCommand(page).WithNetwork(net)
                .WithNetworkAliases("db")
                .WithWaitStrategy(Readiness.ForUnixContainer().UntilMessageIsLogged("ready")).Build();
            await db.StartAsync();
            await using var app = new ContainerBuilder("busybox").WithDockerEndpoint(endpoint).WithCommand("wget", "-qO-", "http://db/")
                .WithNetwork(net).Build();
            await app.StartAsync();
            Assert.Equal(0, await app.GetExitCodeAsync());
            Assert.Equal("page\n", (await app.GetLogsAsync(timestampsEnabled: false)).Stdout);
        });
        await journey.StepAsync("a volume is shared", async () =>
        {
            await using var volume = new VolumeBuilder().WithDockerEndpoint(endpoint).Build();
            await using var writer = new ContainerBuilder("busybox").WithDockerEndpoint(endpoint)
                .WithCommand("sh", "-c", "echo kept > /data/note").WithVolumeMount(volume, "/data").Build();
            await writer.StartAsync();
            Assert.Equal(0, await writer.GetExitCodeAsync());
            await using var reader = new ContainerBuilder("busybox").WithDockerEndpoint(endpoint).WithCommand("cat", "/data/note")
                .WithVolumeMount(volume, "/data", AccessMode.ReadOnly).Build();
            await reader.StartAsync();
            Assert.Equal(0, await reader.GetExitCodeAsync());
            Assert.Equal("kept\n", (await reader.GetLogsAsync(timestampsEnabled: false)).Stdout);
        });
        await journey.StepAsync("an image is built from a Dockerfile", async () =>
        {
            var folder = Directory.CreateDirectory($"{journey.Host.Root}/context").FullName;
            await File.WriteAllTextAsync($"{folder}/Dockerfile", "FROM busybox\nARG WHO\nRUN echo $WHO > /who\nCMD [\"cat\", \"/who\"]\n");
            var image = new ImageFromDockerfileBuilder().WithDockerEndpoint(endpoint).WithDockerfileDirectory(folder)
                .WithBuildArgument("WHO", "eve").Build();
            await image.CreateAsync();
            await using var greeter = new ContainerBuilder(image).WithDockerEndpoint(endpoint).Build();
            await greeter.StartAsync();
            Assert.Equal(0, await greeter.GetExitCodeAsync());
            Assert.Equal("eve\n", (await greeter.GetLogsAsync(timestampsEnabled: false)).Stdout);
        });
        await journey.StepAsync(
            "nothing is left", async () => Assert.Equal("", (await journey.Host.OrchAsync("ps", "-aq")).Succeeded().Output));
        journey.Finish();
    }
}
