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
    public async Task A_replica_that_fills_the_disk_is_stopped_and_named_and_keeps_its_files_until_an_update()
    {
        await using var lab = await LabCluster.UpAsync(1);
        await using var disk = await ShrinkAsync(lab);
        using var app = new AppFolder(lab, $"services: {{web: {{{AppFolder.Idle}}}}}");
        await app.DeployAsync();

        // The write leaves space for the journal, and the stop may end it.
        var megabytes = (new DriveInfo(disk.Root).AvailableFreeSpace >> 20) - 9;
        await app.Orch.TryAsync($"exec app_web dd if=/dev/zero of=/cache bs=1M count={megabytes}");
        await app.Orch.EventuallyAsync("node inspect --pretty host1", "service app_web has filled the disk .*it was stopped");
        await app.Orch.ShowsAsync("system df --cluster", @"host1 +Containers +1 +0 +1\d\d");

        await app.Orch.RunAsync("service update --force --detach app_web");
        await Wait.UntilAsync(() => Task.Run(() => Assert.InRange(disk.UsedPercent, 0, 30)));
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
