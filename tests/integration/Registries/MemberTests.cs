using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Tests.Integration.Registries;

/// <summary>Images that are in no registry: built on a manager, run by nodes that never had them.</summary>
public sealed class MemberTests
{
    [Fact]
    public async Task A_service_moves_to_another_node_though_its_tag_has_moved_on()
    {
        await using var world = await ClusterWorld.StartAsync(managers: 1, workers: 1);
        var archive = Path.Combine(world[0].Root, "built.tar");
        await File.WriteAllBytesAsync(archive, TestImages.Busybox("built:1"));
        (await world[0].OrchAsync("load", "-i", archive)).Succeeded();
        (await world[0].OrchAsync(
            "service", "create", "-d", "--name", "web", "--replicas", "0", "--constraint", "node.role==worker", "built:1", "sleep", "1000"))
            .Succeeded();
        await File.WriteAllBytesAsync(archive, TestImages.Archive("built:1", new(), [TestImages.TextFile("v", "2")]));
        (await world[0].OrchAsync("load", "-i", archive)).Succeeded();
        (await world[0].OrchAsync("image", "prune", "--force")).Succeeded();
        (await world[0].OrchAsync("service", "scale", "-d", "web=1")).Succeeded();
        await world.SpreadEventuallyAsync("web", "0 1");
    }

    [Fact]
    public async Task An_image_built_on_a_manager_reaches_the_workers_that_run_it_and_nobody_else()
    {
        await using var world = await ClusterWorld.StartAsync(managers: 1, workers: 1);
        var archive = Path.Combine(world[0].Root, "built.tar");
        await File.WriteAllBytesAsync(archive, TestImages.Busybox("127.0.0.1:1/built:1"));
        (await world[0].OrchAsync("load", "-i", archive)).Succeeded();
        (await world[0].OrchAsync(
            "service", "create", "-d", "--name", "far", "--constraint", "node.role==worker", "127.0.0.1:1/built:1", "sleep", "1000"))
            .Succeeded();
        await world.SpreadEventuallyAsync("far", "0 1");
        Assert.Equal(
            (await world[0].OrchAsync("images", "-q", "--no-trunc")).Succeeded().Output,
            (await world[1].OrchAsync("images", "-q", "--no-trunc")).Succeeded().Output);

        // An image for several platforms: the worker takes its own.
        var context = Directory.CreateDirectory(Path.Combine(world[0].Root, "context")).FullName;
        File.Copy("/bin/busybox", Path.Combine(context, "busybox"));
        await File.WriteAllTextAsync(
            Path.Combine(context, "Dockerfile"), "FROM scratch\nCOPY busybox /\nCMD [\"/busybox\", \"sleep\", \"1000\"]\n");
        (await world[0].OrchAsync("build", "--platform", $"linux/riscv64,linux/{HostPlatform.Architecture}", "-t", "many:1", context))
            .Succeeded();
        (await world[0].OrchAsync("service", "create", "-d", "--name", "many", "--constraint", "node.role==worker", "many:1")).Succeeded();
        await world.SpreadEventuallyAsync("many", "0 1");

        var unauthorized = await Shell.RunAsync(
            "curl", ["-sk", "--max-time", "60", $"https://{world[0].Address}:2377/v2/built/manifests/1?ns=127.0.0.1:1"]);
        Assert.DoesNotContain("layers", unauthorized.Output, StringComparison.Ordinal);
        (await world[0]
            .OrchAsync("service", "create", "-d", "--name", "lost", "--constraint", "node.role==worker", "127.0.0.1:1/nowhere:1"))
            .Succeeded();
        await Shell.EventuallyAsync("who was asked in vain", () => world[0].OrchAsync("service", "ps", "--no-trunc", "lost"),
            r => r.Output.Contains("no manager has it; ", StringComparison.Ordinal)
                && r.Output.Contains("registry 127.0.0.1:1 at", StringComparison.Ordinal));
    }
}
