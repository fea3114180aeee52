namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>The manager host1 finds, guards and removes the data on its worker host2.</summary>
public sealed class CopyInventoryTests
{
    private const string Copies = "volume ls --all --format {{.Name}},{{.Node}},{{.Role}}";

    [Fact]
    public async Task Data_that_was_put_on_a_worker_is_found_and_kept_until_a_manager_removes_each_copy()
    {
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1");
        await RunAsync(lab, "service create -d --name idle --replicas 0 --mount src=files,dst=/d,ro busybox:latest true");
        await RunAsync(lab, "service create -q --name load --init --constraint node.role==worker busybox:latest sleep 1d");
        await RunAsync(lab, "run --rm -v s_data:/data -v files:/f -v junk:/j busybox:latest touch /data/row /f/row", "host2");
        await lab.DeployAsync("host1", "s", Stack(copies: 0));
        Assert.Equal("row", await RunAsync(lab, "exec s_db ls /data"));

        await lab.Orch("host2").RefusedAsync("swarm leave", "only up-to-date copy of the volume s_data");
        await lab.Orch("host1").RefusedAsync("volume rm junk", "no such volume here; it is on host2");
        await lab.Orch("host2").RefusedAsync("volume rm files", "in use by a service");
        await RunAsync(lab, "volume prune --all --force", "host2");
        Assert.Equal("files,host2,\ns_data,host2,primary", await RunAsync(lab, Copies));

        await lab.DeployAsync("host1", "s", Stack(copies: 1));
        await lab.Orch().EventuallyAsync("volume ls", @"1/1 \(.*\n.*s_data@replica +host1 +standby");
        Assert.Matches("s_data@replica +1 ", await RunAsync(lab, "system df --verbose"));
        await lab.Orch("host1").RefusedAsync("volume rm s_data@replica", "it is a standby copy");

        await RunAsync(lab, "stack rm s");
        await lab.Orch().EventuallyAsync("volume rm s_data");
        await lab.Orch().EventuallyAsync(Copies, "s_data.diverged-1,host1,orphaned");
        await RunAsync(lab, "volume rm --node host1 s_data.diverged-1");
        await RunAsync(lab, "volume rm --node host2 files");
        Assert.Equal("", await RunAsync(lab, Copies));
    }

    [Fact]
    public async Task The_source_of_the_last_move_gives_way_to_the_volume_that_comes_back()
    {
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1");
        var root = await RunAsync(lab, "info --format {{.DockerRootDir}}", "host2");
        await lab.ScriptAsync("host2", $"mount -t tmpfs -o size=60m tmpfs {root}/volumes");
        await RunAsync(lab, "run --rm -v s_data:/data busybox:latest dd if=/dev/urandom of=/data/table bs=1M count=35", "host2");
        await lab.DeployAsync("host1", "s", Stack(copies: 0));
        await RunAsync(lab, "volume move s_data host1");
        await lab.Orch().EventuallyAsync(Copies, "s_data.moved-1,host2,move-source");
        await RunAsync(lab, "volume move s_data host2");
        await lab.Orch().EventuallyAsync(Copies, @"\As_data,host2,primary\ns_data.moved-2,host1,move-source\z");
    }

    private static string Stack(int copies) => $$"""
        services:
          db: {image: "busybox:latest", init: true, command: [sleep, 1d], volumes: ["data:/data"]}
        volumes:
          data:
            x-orch: {copies: {{copies}} }
        """;

    private static Task<string> RunAsync(LabCluster lab, string line, string host = "host1") => lab.RunAsync(host, line.Split(' '));
}
