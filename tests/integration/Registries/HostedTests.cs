namespace Orchestrator.Tests.Integration.Registries;

/// <summary>The registry inside the cluster, with real nodes and clients.</summary>
public sealed class HostedTests
{
    [Fact]
    public async Task An_image_that_was_pushed_to_a_node_is_pulled_by_its_name_while_the_node_is_down()
    {
        await using var world = await ClusterWorld.StartAsync(managers: 1, workers: 1);
        var (name, archive) = ($"{world[1].Address}:5000/team/app:1", Path.Combine(world[0].Root, "app.tar"));
        await File.WriteAllBytesAsync(archive, TestImages.Busybox(name));
        (await world[1].OrchAsync("load", "-i", archive)).Succeeded();
        var enabled = (await world[0].OrchAsync("registry", "enable", "--strict=false")).Succeeded();
        Assert.Contains("docker push", enabled.Output, StringComparison.Ordinal);
        (await world[1].OrchAsync("push", name)).Succeeded(); // a worker, which asks the manager for the names

        var (several, context) = ($"{world[1].Address}:5000/team/several:1",
            Directory.CreateDirectory(Path.Combine(world[0].Root, "context")).FullName);
        await File.WriteAllTextAsync(Path.Combine(context, "Dockerfile"), "FROM scratch\nCOPY . /\n");
        (await world[1].OrchAsync("build", "--platform", "linux/riscv64,linux/arm/v7", "-t", several, context)).Succeeded();
        (await world[1].OrchAsync("push", several)).Succeeded();

        // A client outside of the cluster trusts the cluster's CA, and needs a token.
        (await world[1].InsideAsync(StockNetwork.Allow("tcp", 5000))).Succeeded();
        var authority = Path.Combine(world[0].Root, "ca.crt");
        await File.WriteAllTextAsync(authority, (await world[0].OrchAsync("swarm", "ca")).Succeeded().Output);
        var token = (await world[0].OrchAsync("registry", "token", "create")).Succeeded().Output.Trim();
        string[] outside = ["-sS", "--max-time", "30", "--cacert", authority, $"https://{world[1].Address}:5000/v2/team/app/tags/list"];
        Assert.Contains("UNAUTHORIZED", (await world[0].InsideAsync(["curl", .. outside])).Output, StringComparison.Ordinal);
        Assert.Equal(
            """{"name":"team/app","tags":["1"]}""", (await world[0].InsideAsync(["curl", "-u", $"ci:{token}", .. outside])).Output);

        await world[1].KillDaemonAsync();
        (await world[0].OrchAsync("pull", name)).Succeeded();
        (await world[0].OrchAsync("pull", "--platform", "all", several)).Succeeded();
        Assert.Contains("linux/arm/v7", (await world[0].OrchAsync("images", "--tree", several)).Output, StringComparison.Ordinal);
        (await world[0].OrchAsync("registry", "rm", "team/app:1")).Succeeded();
        Assert.NotEqual(0, (await world[0].OrchAsync("pull", name)).ExitCode);
    }
}
