namespace Orchestrator.Tests.Integration.Registries;

/// <summary>The cluster's registry as a mirror of another one, for which Debian's <c>docker-registry</c> stands.</summary>
public sealed class MirrorTests
{
    [Fact]
    public async Task A_mirrored_image_reaches_every_node_and_clients_without_a_token_while_its_registry_is_away()
    {
        await using var world = await ClusterWorld.StartAsync(managers: 1, workers: 1);
        var archive = Path.Combine(world[0].Root, "app.tar");
        await using (var hub = await RegistryServer.StartAsync(host: world[0], isOpen: true))
        {
            // skopeo pushes over plain HTTP without a setting of the daemon.
            await File.WriteAllBytesAsync(archive, TestImages.Busybox("app:1"));
            (await world[0]
                .InsideAsync(["skopeo", "--insecure-policy", "copy", "--dest-tls-verify=false", $"docker-archive:{archive}",
                    $"docker://{hub.Address}/library/app:1"]))
                .Succeeded();
            (await world[0].OrchAsync("registry", "enable")).Succeeded();
            (await world[0].OrchAsync("registry", "mirror", "add", "docker.io", "--address", $"http://{hub.Address}")).Succeeded();
            await Shell.EventuallyAsync("the image on the other node", () => world[1].OrchAsync("pull", "app:1"), r => r.ExitCode == 0);
            await Shell.EventuallyAsync(
                "the image in the registry", () => world[0].OrchAsync("registry", "ls", "-q"),
                r => r.Output.Trim() == "docker.io/library/app:1");
        }

        (await world[0].OrchAsync("pull", "app:1")).Succeeded();

        // Docker's daemon has no credentials for a mirror. It gets a token for mirrored images alone.
        (await world[1].InsideAsync(StockNetwork.Allow("tcp", 5000))).Succeeded();
        var registry = $"https://{world[1].Address}:5000/v2";
        Task<ShellResult> AskAsync(params string[] call) => world[0].InsideAsync(["curl", "-sk", "--max-time", "30", .. call]);
        Assert.Contains($"Bearer realm=\"{registry}/token\"", (await AskAsync("-i", $"{registry}/")).Output, StringComparison.Ordinal);
        Assert.Contains("guest", (await AskAsync($"{registry}/token")).Output, StringComparison.Ordinal);
        Assert.Contains("UNAUTHORIZED", (await AskAsync("-u", "ann:wrong", $"{registry}/token")).Output, StringComparison.Ordinal);
        Assert.Contains("layers", (await AskAsync("-H", "Authorization: Bearer guest", $"{registry}/library/app/manifests/1")).Output,
            StringComparison.Ordinal);
        Assert.Contains("DENIED", (await AskAsync("-H", "Authorization: Bearer guest", $"{registry}/team/app/tags/list")).Output,
            StringComparison.Ordinal);
    }
}
