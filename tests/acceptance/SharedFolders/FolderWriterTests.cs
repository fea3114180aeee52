using Orchestrator.Tests.Acceptance.Apps;
using static Orchestrator.Tests.Acceptance.SharedFolders.FolderScene;

namespace Orchestrator.Tests.Acceptance.SharedFolders;

/// <summary>The writers beside the tasks of a shared folder, and the nodes and disks that cannot take it.</summary>
public sealed class FolderWriterTests
{
    [Fact]
    public async Task Root_and_plain_containers_and_copies_write_through_the_mount_and_the_data_is_read_only()
    {
        await using var lab = await LabCluster.UpAsync(1);
        using var app = await DeployAsync(lab);
        var (host, data) = (lab.Inside("host1"), $"{lab.DataRoot("host1")}/volumes/app_uploads/_data");
        await host.RunAsync($"sh -c 'mkdir {Mount}/export; seq 1000 >{Mount}/export/orders; echo live >{Mount}/settings'");
        Assert.Equal(Mount, await app.Orch.RunAsync("volume inspect --format {{.Mountpoint}} app_uploads"));

        await host.RefusedAsync($"cp -a {data}/settings {data}/copy", "Read-only");
        await host.RunAsync($"sh -c 'cp -a {data}/settings {Mount}/copy && echo test >{Mount}/copy'");
        await app.Orch.RunAsync("run --rm -v app_uploads:/u busybox:latest sh -c 'cd /u; mv export old; mkdir export; seq 5 >export/orders'");
        app.Write("note", "sent");
        await app.Orch.RunAsync($"volume cp {app.At("note")} app_uploads:/note");

        Assert.Equal("live test sent 1000", await host.RunAsync($"sh -c 'cd {Mount}; echo $(cat settings copy note) $(wc -l <old/orders)'"));
    }

    [Fact]
    public async Task A_file_that_a_deploy_changes_is_there_at_every_instant()
    {
        await using var lab = await LabCluster.UpAsync(1);
        using var app = new AppFolder(lab, $$"""
            services:
              web: { {{AppFolder.Idle}}, volumes: [{type: bind, source: ./uploads, target: /uploads, x-orch: {data: shared} }],
                     deploy: {update_config: {monitor: 1s} } }
            """);
        app.Write("uploads/index", "one\n");
        await app.DeployAsync();
        var reads = lab.Inside("host1").RunAsync($"sh -c 'until [ -e {Mount}/stop ]; do cat {Mount}/index 2>&1; sleep 0.02; done | uniq'");

        app.Write("uploads/index", "two\n");
        await app.DeployAsync();

        await app.ExecAsync("web.1", "touch /uploads/stop");
        Assert.Equal("one\ntwo", await reads);
        Assert.Equal("index\nstop", await app.ExecAsync("web.1", "ls -A /uploads"));
    }

    [Fact]
    public async Task A_listing_that_spans_a_move_to_another_disk_has_each_file_once()
    {
        await using var lab = await LabCluster.UpAsync(2, "--disk", "500m");
        using var app = await DeployAsync(lab);
        using var work = new ScratchFolder();
        var primary = await PrimaryAsync(lab);
        var (host, name) = (lab.Inside(primary), new string('x', 200));
        await host.RunAsync($"sh -c 'cd {Mount}; seq 1000 | sed s/$/{name}/ | xargs touch'");

        // BusyBox prints while it lists, and so waits for the pipe.
        var listing = host.RunAsync($"sh -c 'busybox find {Mount} -type f | {{ sleep 1; touch {work.At("begun")}; "
            + $"until [ -e {work.At("go")} ]; do sleep 0.1; done; cat; }}'");
        await host.EventuallyAsync($"test -e {work.At("begun")}");
        await app.Orch.RunAsync($"volume move app_uploads {lab.Hosts.First(other => other != primary)}");
        await File.WriteAllTextAsync(work.At("go"), "");

        var found = (await listing).Split('\n');
        Assert.Equal((1000, 1000), (found.Length, found.Distinct(StringComparer.Ordinal).Count()));
    }

    [Fact]
    public async Task A_folder_that_has_filled_its_disk_is_served_after_a_reboot_so_that_files_can_be_deleted()
    {
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1", "--disk", "host2=200m");
        await lab.Orch().RunAsync("node update --availability pause host1");
        using var app = await DeployAsync(lab);
        await lab.Inside("host2").TryAsync($"sh -c 'cd {Mount}; echo cat >photo; cat /dev/zero >video; seq 500 | xargs -I N cp photo N'");

        await lab.PowerOffAsync("host2");
        await lab.PowerOnAsync("host2");

        Assert.Equal("cat", await lab.Inside("host2").EventuallyAsync($"sh -c 'cat {Mount}/photo && rm {Mount}/video'"));
    }

    [Fact]
    public async Task A_move_whose_target_cannot_serve_fails_and_its_advice_brings_the_folder_back()
    {
        await using var lab = await LabCluster.UpAsync(2);
        using var app = await DeployAsync(lab);
        var primary = await PrimaryAsync(lab);
        var other = lab.Hosts.First(host => host != primary);
        await lab.Inside(primary).RunAsync($"sh -c 'echo cat >{Mount}/photo'");
        await lab.Inside(other).SpawnAsync("busybox httpd -f -p 2382");

        await app.Orch.RefusedAsync($"volume move app_uploads {other}", $"orch volume move app_uploads {primary}");
        await app.Orch.RunAsync($"volume move app_uploads {primary}");

        Assert.Equal("cat", await lab.Inside(primary).RunAsync($"cat {Mount}/photo"));
    }

    [Fact]
    public async Task A_node_without_the_servers_translators_runs_tasks_but_does_not_get_the_folder()
    {
        await using var lab = await LabCluster.UpAsync(2);
        using var app = await DeployAsync(lab);
        var primary = await PrimaryAsync(lab);
        var other = lab.Hosts.First(host => host != primary);

        await lab.Inside(other).RunAsync("sh -c 'rm $(glusterfs --print-xlatordir)/protocol/server.so'");

        await app.Orch.TryAsync($"volume move --detach app_uploads {other}");
        await app.Orch.EventuallyAsync($"node inspect {other}", "LacksGlusterServer");
        await app.Orch.ExitsAsync("problems --format {{.Code}}", 1, "SharedFolderLacksProgram");
        await app.Orch.RefusedAsync($"volume move app_uploads {other}", "lacks the server");
        await app.Orch.RunAsync("service update --force app_web");
        Assert.NotEmpty(await ContainerAsync(lab, other));
        Assert.Equal(primary, await PrimaryAsync(lab));
    }
}
