using Orchestrator.Tests.Acceptance.Apps;

namespace Orchestrator.Tests.Acceptance.Cleanup;

/// <summary>A host whose disk of 200 MiB reaches its floor.</summary>
public sealed class FloorTests
{
    [Fact]
    public async Task Old_versions_give_way_to_a_deploy_and_a_build_that_cannot_fit_gives_its_space_back()
    {
        await using var lab = await LabCluster.UpAsync(1);
        await using var disk = await ShrinkAsync(lab);
        using var app = new AppFolder(lab, "services: {web: {build: ., init: true, command: [sleep, 1d]}}");
        await app.Orch.RunAsync("volume create data");
        disk.Fill(55);

        // Each version takes 15 MiB, and its build 45.
        for (var version = 1; version <= 4; version++)
        {
            app.Write("Dockerfile", $"FROM busybox:latest\nRUN yes {version} | head -c 15728640 >/own\n");
            await app.Orch.WithVariable("ORCH_MONITOR", "1s").RunAsync(AppFolder.Deploy);
        }

        await app.Orch.RefusedAsync("stack rollback --to 1 app", "no node has the image .* any more");
        var before = disk.UsedPercent;
        await app.Orch.WithInput("FROM busybox:latest\nRUN cat /dev/zero >/all\n").RefusedAsync("build -q -", "must stay free for volumes");
        Assert.InRange(disk.UsedPercent, 0, before + 1);
        await app.Orch.WithVariable("ORCH_MONITOR", "1s").RunAsync("stack rollback app");
        await app.EventuallyAsync("web", "head -n 1 /own", "^3$");
    }

    [Fact]
    public async Task A_replica_that_fills_the_disk_of_a_volume_is_paused_and_resumes_with_its_files_after_a_restart_of_the_daemon()
    {
        await using var lab = await LabCluster.UpAsync(1);
        await using var disk = await ShrinkAsync(lab);
        using var app = new AppFolder(lab, $"services: {{web: {{{AppFolder.Idle}}}}}");
        await app.DeployAsync();
        await app.Orch.RunAsync("run --detach --name db --volume data:/data busybox:latest sleep 1d");
        disk.Fill(70);

        // The writer would need more than is left.
        await app.Orch.RunAsync(
            "exec --detach app_web sh -c "
            + "'for n in $(seq 700); do head -c 100k /dev/zero >>/cache || exit; usleep 20000; done; touch /done'");
        await app.Orch.EventuallyAsync("ps --format {{.Status}}", "Paused");
        await app.Orch.RunAsync("exec db dd if=/dev/zero of=/data/rows bs=1M count=1");
        await lab.KillDaemonAsync("host1");
        disk.Fill(0);
        await lab.StartDaemonsAsync("host1");
        await app.EventuallyAsync("web", "test -e /done; wc -c </cache", "^71680000$");
    }

    [Fact]
    public async Task A_preview_is_paused_at_the_floor_and_named_and_the_advice_removes_it()
    {
        await using var lab = await LabCluster.UpAsync(1);
        await using var disk = await ShrinkAsync(lab);
        using var app = new AppFolder(lab, $"services: {{db: {{{AppFolder.Idle}, volumes: [data:/data]}}}}\nvolumes: {{data: {{}}}}");
        await app.Orch.WithVariable("ORCH_MONITOR", "1s").RunAsync("stack deploy --resolve-image never -c compose.yml --expire 1h pr-1");
        await app.Orch.RunAsync(
            "exec --detach pr-1_db sh -c "
            + "'head -c 150m /dev/zero >/data/seed; while head -c 100k /dev/zero; do usleep 20000; done >>/data/seed'");

        await app.Orch.EventuallyAsync("node inspect --pretty host1", "pr-1_db belongs to a preview.* paused.*stack rm --volumes pr-1");
        Assert.InRange(disk.UsedPercent, 95, 97);
        await app.Orch.RunAsync("stack rm --volumes --force pr-1");
        await Wait.UntilAsync(() => Task.Run(() => Assert.InRange(disk.UsedPercent, 0, 30)));
    }

    [Fact]
    public async Task All_writers_of_a_previews_volume_are_paused_also_on_another_node_of_a_shared_folder()
    {
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1");
        await using var disk = await ShrinkAsync(lab);
        using var app = new AppFolder(lab, $$"""
            services:
              here: { {{AppFolder.Idle}}, volumes: [data:/data], deploy: {placement: {constraints: [node.hostname==host1]} } }
              there: { {{AppFolder.Idle}}, volumes: [data:/data], deploy: {placement: {constraints: [node.hostname==host2]} } }
            volumes: {data: {x-orch: {data: shared} } }
            """);
        await app.Orch.WithVariable("ORCH_MONITOR", "1s").RunAsync("stack deploy --resolve-image never -c compose.yml --expire 1h pr-1");
        await app.Orch.RunAsync("volume move pr-1_data host1");

        await app.Orch.RunAsync(
            "exec --detach pr-1_there sh -c "
            + "'head -c 150m /dev/zero >/data/seed; while head -c 100k /dev/zero; do usleep 20000; done >>/data/seed'");

        foreach (var host in lab.Hosts)
            await lab.Orch(host).EventuallyAsync("ps --format {{.Status}}", "Paused");
        Assert.InRange(disk.UsedPercent, 95, 98);
        await app.Orch.RunAsync("service run pr-1_there -- truncate -s 0 /data/seed");
        await lab.Orch("host2").EventuallyAsync("ps --filter status=paused --quiet", "^$");
    }

    [Fact]
    public async Task A_dump_that_fits_ends_although_it_takes_a_part_of_the_floor()
    {
        await using var lab = await LabCluster.UpAsync(1);
        await using var disk = await ShrinkAsync(lab);
        using var app = new AppFolder(
            lab, $"services: {{db: {{{AppFolder.Idle}, volumes: [data:/data]}}, cron: {{{AppFolder.Idle}}}}}\nvolumes: {{data: {{}}}}");
        await app.Orch.WithVariable("ORCH_MONITOR", "1s").RunAsync("stack deploy --resolve-image never -c compose.yml app");

        // It leaves 3.5% of the disk, whose floor is 5%.
        await app.Orch.RunAsync("exec --detach app_cron sh -c 'set -- $(stat -f -c \"%a %b %S\" /); "
            + "dd if=/dev/zero of=/dump bs=64k count=$((($1 - $2 * 35 / 1000) * $3 / 65536)) && sleep 3 && rm /dump && touch /done'");

        await app.Orch.EventuallyAsync("exec app_cron test -e /done");
    }

    private static async Task<SmallDisk> ShrinkAsync(LabCluster lab)
    {
        var disk = new SmallDisk(lab, "host1");
        await disk.MountAsync();
        await disk.ShrinkAsync();
        await lab.Orch().EventuallyAsync("node ls", "Ready");
        return disk;
    }
}
