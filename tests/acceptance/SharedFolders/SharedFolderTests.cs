using System.Globalization;
using System.Text.Json.Nodes;
using Orchestrator.Tests.Acceptance.Apps;
using static Orchestrator.Tests.Acceptance.SharedFolders.FolderScene;

namespace Orchestrator.Tests.Acceptance.SharedFolders;

/// <summary>A folder with <c>data: shared</c> on three hosts, with the real GlusterFS.</summary>
public sealed class SharedFolderTests
{
    private const string Running = "service ps app_web --filter desired-state=running";

    private const string Firewall = """
        table inet firewall {
            chain input {
                type filter hook input priority 0; policy drop
                iifname lo accept; ct state established,related accept; tcp dport 2377 accept; udp dport 4789 accept
            }
        }
        """;

    [Fact]
    public async Task The_key_spreads_the_replicas_of_a_folder_with_data_and_its_removal_leaves_a_plain_folder()
    {
        await using var lab = await LabCluster.UpAsync(3);
        using var app = new AppFolder(lab, Compose(replicas: 1, "{}"));
        app.Write("uploads/index", "one");
        await app.DeployAsync();
        await app.ExecAsync("web.1", "echo cat >/uploads/photo");

        app.Write("compose.yml", Compose(replicas: 3, "{data: shared}"));
        await app.DeployAsync();
        Assert.Equal(lab.Hosts, (await app.Orch.LinesAsync($"{Running} --format {{{{.Node}}}}")).Order(StringComparer.Ordinal));
        await app.ExecAsync("web.2", "umask 027; echo dog >/uploads/new; mv /uploads/new /uploads/photo");
        Assert.Equal("dog\n33:33 640", await app.ExecAsync("web.3", "cat /uploads/photo; stat -c \"%u:%g %a\" /uploads/photo"));
        await Task.WhenAll(lab.Hosts.Select(host => lab.Inside(host).RunAsync($"python3 {Client} count {Mount} 30")));
        Assert.Equal("90 90", await app.ExecAsync("web.1", "echo $(cat /uploads/flock /uploads/fcntl)"));

        app.Write("uploads/index", "two");
        await app.DeployAsync();
        Assert.Equal("twodog", await app.ExecAsync("web.2", "cat /uploads/index /uploads/photo"));

        var primary = await PrimaryAsync(lab);
        app.Write("compose.yml", Compose(replicas: 3, "{}"));
        await app.DeployAsync();
        Assert.Equal([primary], (await app.Orch.LinesAsync($"{Running} --format {{{{.Node}}}}")).Distinct());
        Assert.Equal("dog", await app.ExecAsync("web.3", "cat /uploads/photo"));
        var data = await lab.Orch(primary).RunAsync("volume inspect --format {{.Mountpoint}} app_uploads");
        await lab.Inside(primary).EventuallyAsync($"sh -c 'test ! -e {data}/../.glusterfs'");
        var attributes = await lab.Inside(primary).RunAsync($"python3 -c 'import os; print(os.listxattr(\"{data}/photo\"))'");
        Assert.Equal("[]", attributes);
        foreach (var host in lab.Hosts)
            await lab.Inside(host).EventuallyAsync("sh -c '! ps -eo comm,args | grep -E \"^(gluster|orch .* share-relay)\"'");
    }

    [Fact]
    public async Task No_call_fails_and_no_task_restarts_through_a_move_and_a_crash_of_all_daemons()
    {
        await using var lab = await LabCluster.UpAsync(3);
        using var app = await DeploySharedAsync(lab, "{data: shared}");
        var (tasks, first) = (await app.Orch.RunAsync($"{Running} -q"), await PrimaryAsync(lab));
        var holder = lab.Hosts.First(host => host != first);
        await lab.Inside(holder).RunAsync($"sh -c 'exec 9>{Mount}/lock; flock 9; setsid sleep 1d >/dev/null 2>&1 &'");

        var reports = await UploadDuringAsync(lab, app, async () =>
        {
            await app.Orch.RunAsync($"volume move app_uploads {lab.Hosts.First(host => host != first)}");
            await AwaitUploadsAsync(app);
            await lab.CrashDaemonsAsync([.. lab.Hosts]);
            await app.Orch.EventuallyAsync($"volume move app_uploads {first}");
        });

        Assert.All(reports, report => Assert.Equal("[]", report["errors"]!.ToJsonString()));
        var stored = reports.Sum(report => (int)report["stored"]!);
        Assert.Equal($"{stored} {stored}", await app.ExecAsync("web.1", "echo $(wc -l </uploads/log) $(ls /uploads/*.upload | wc -l)"));
        Assert.Equal(tasks, await app.Orch.RunAsync($"{Running} -q"));
        Assert.Equal("1", await lab.Inside(first).RunAsync($"sh -c 'flock -w 2 {Mount}/lock true; echo $?'"));
    }

    [Fact]
    public async Task Tasks_that_start_on_the_next_primary_during_a_move_do_not_keep_its_server_from_starting()
    {
        await using var lab = await LabCluster.UpAsync(2);
        using var app = new AppFolder(lab, $$"""
            services:
              web: { {{AppFolder.Idle}}, volumes: [uploads:/uploads], deploy: {mode: global, update_config: {monitor: 1s} } }
              late: { {{AppFolder.Idle}}, volumes: [uploads:/uploads], network_mode: host, deploy: {replicas: 0} }
            volumes:
              uploads: {x-orch: {data: shared} }
            """);
        await app.DeployAsync();
        await lab.Inside("host1").RunAsync($"touch {Mount}/photo");
        var next = await PrimaryAsync(lab) == "host1" ? "host2" : "host1";
        var shim = await lab.Inside(next).RunAsync("pgrep -f ' shim --exec-root'");

        // The launches wait in the shim's socket, and reach the mount when its client has paused.
        await lab.Inside(next).RunAsync($"kill -STOP {shim}");
        await app.Orch.RunAsync($"service update --detach --replicas 8 --constraint-add node.hostname=={next} app_late");
        await app.Orch.EventuallyAsync("service ps --format {{.CurrentState}} app_late", "Starting");
        var move = app.Orch.RunAsync($"volume move app_uploads {next}");
        await app.Orch.EventuallyAsync("volume ls --owned --format {{.Node}}", next);
        await lab.Inside(next).RunAsync($"kill -CONT {shim}");

        await move;
        await app.Orch.EventuallyAsync("service ls --filter name=app_late --format {{.Replicas}}", "8/8");
        Assert.Equal(8, (await app.Orch.LinesAsync("service ps -q app_late")).Length);
    }

    [Fact]
    public async Task A_folder_with_a_standby_copy_keeps_each_stored_file_through_a_crash_of_all_daemons()
    {
        await using var lab = await LabCluster.UpAsync(3);
        using var app = await DeploySharedAsync(lab, "{data: shared, copies: 1, every: 1s}");

        // Calls may fail here, because the primary's lease can end before the managers are back.
        var reports = await UploadDuringAsync(lab, app, () => lab.CrashDaemonsAsync([.. lab.Hosts]));

        var found = await app.ExecAsync("web.1", "cd /uploads; for name in $(cat log); do test -s $name.upload && echo; done | wc -l");
        Assert.InRange(int.Parse(found, CultureInfo.InvariantCulture), reports.Sum(report => (int)report["stored"]!), int.MaxValue);
    }

    [Fact]
    public async Task A_primary_that_is_cut_off_stops_serving_before_its_standby_takes_over()
    {
        await using var lab = await LabCluster.UpAsync(3);
        using var app = await DeploySharedAsync(lab, "{data: shared, copies: 1, every: 1s}");
        var primary = await PrimaryAsync(lab);
        var others = lab.Hosts.Where(host => host != primary).ToList();
        await lab.Inside(primary).RunAsync($"sh -c 'echo cat >{Mount}/photo'");
        await lab.Inside("switch").EventuallyAsync($"sh -c 'find {lab.Folder}/hosts -name photo -size +0 | wc -l'", "^2$");

        await lab.CutAsync(primary);
        await lab.Inside(others[0]).EventuallyAsync($"sh -c 'echo dog >>{Mount}/photo'");
        await lab.Inside(primary).RefusedAsync($"sh -c 'echo eel >>{Mount}/photo'", "not connected");

        // A stop that waited for the server would never end.
        var container = (await lab.Orch(primary).LinesAsync("ps -q"))[0];
        await lab.Orch(primary).RunAsync($"kill {container}");
        await lab.HealAsync();
        await app.Orch.EventuallyAsync("service ls --format {{.Replicas}}", "3/3");
        foreach (var host in others)
            Assert.Equal("cat\ndog", await lab.Inside(host).RunAsync($"cat {Mount}/photo"));
    }

    [Fact]
    public async Task Tasks_on_all_nodes_get_the_whole_content_of_the_image_and_a_restore_reaches_them()
    {
        await using var lab = await LabCluster.UpAsync(2);
        using var repository = new ScratchFolder();
        using var app = new AppFolder(lab, $$"""
            services:
              web: { {{AppFolder.Idle}}, volumes: [uploads:/etc], deploy: {mode: global, update_config: {monitor: 1s} } }
            volumes:
              uploads: {x-orch: {data: shared, backup: {to: {{repository.At("restic")}}, password: password} } }
            secrets: {password: {external: true} }
            """);
        await app.Orch.WithInput("a password").RunAsync("secret create password -");
        await app.DeployAsync();
        var files = await app.Orch.RunAsync("run --rm busybox:latest ls -A /etc");
        Assert.Equal(files, await lab.Inside("host2").RunAsync($"ls -A {Mount}"));

        await lab.Inside("host1").RunAsync($"sh -c 'echo old >{Mount}/row'");
        await app.Orch.RunAsync("volume backup app_uploads");
        await lab.Inside("host2").RunAsync($"sh -c 'echo new >{Mount}/row; touch {Mount}/later'");
        await app.Orch.RunAsync("volume restore app_uploads");

        foreach (var host in lab.Hosts)
            Assert.Equal("old", await lab.Inside(host).EventuallyAsync($"sh -c 'test ! -e {Mount}/later && cat {Mount}/row'"));
    }

    [Fact]
    public async Task The_port_is_opened_but_admits_only_nodes_and_the_tasks_outlive_a_crash_of_each_program()
    {
        await using var lab = await LabCluster.UpAsync(2);
        foreach (var host in lab.Hosts)
            await lab.Inside(host).WithInput(Firewall).RunAsync("nft -f -");
        using var app = await DeploySharedAsync(lab, "{data: shared}");
        var primary = await PrimaryAsync(lab);
        await app.ExecAsync("web.1", "echo cat >/uploads/photo");

        var stranger = await lab.Inside("switch").TryAsync($"curl -sSk --noproxy * --max-time 5 https://{lab.Address(primary)}:2382/");
        Assert.Matches(@"\((16|18|35|52|55|56)\)", stranger.Error);

        foreach (var program in new[] { "^[/a-z]*glusterfsd ", " share-relay --socket", "^[/a-z]*glusterfs " })
        {
            await SignalAsync(lab, primary, "KILL", program);
            foreach (var slot in Enumerable.Range(1, 3))
                await app.EventuallyAsync($"web.{slot}", "echo more >>/uploads/lines; cat /uploads/photo", "cat");
        }
    }

    [Fact]
    public async Task A_task_can_reserve_space_and_punch_holes_but_is_refused_the_zeroing_that_the_client_would_drop()
    {
        await using var lab = await LabCluster.UpAsync(1);
        using var app = new AppFolder(lab, $$"""
            services:
              web: { {{AppFolder.Idle}}, volumes: ['/:/host:ro', uploads:/host/mnt], deploy: {update_config: {monitor: 1s} } }
            volumes:
              uploads: {x-orch: {data: shared} }
            """);
        await app.DeployAsync();

        // BusyBox's fallocate has no modes, so the task runs that of the host.
        const string fallocate = "chroot /host /usr/bin/fallocate /mnt/file";
        await app.ExecAsync("web.1", $"printf cat >/host/mnt/file; {fallocate} -l 4 && {fallocate} --punch-hole -l 1");
        Assert.Contains("not supported", await app.ExecAsync("web.1", $"! {fallocate} --zero-range -l 2 2>&1"), StringComparison.Ordinal);
        Assert.Equal("00617400", await app.ExecAsync("web.1", "xxd -p /host/mnt/file"));
    }

    private static async Task<AppFolder> DeploySharedAsync(LabCluster lab, string settings)
    {
        var app = new AppFolder(lab, Compose(replicas: 3, settings));
        app.Write("uploads/.keep", "");
        await app.DeployAsync();
        return app;
    }

    /// <summary>Returns the report of each host: the number of files that it has stored, and its errors.</summary>
    private static async Task<JsonNode[]> UploadDuringAsync(LabCluster lab, AppFolder app, Func<Task> act)
    {
        using var work = new ScratchFolder();
        var clients = Task.WhenAll(lab.Hosts.Select(host => lab.Inside(host).RunAsync($"python3 {Client} upload {Mount} {work.At("stop")}")));
        try
        {
            await AwaitUploadsAsync(app);
            await act();
            await AwaitUploadsAsync(app);
        }
        finally
        {
            await File.WriteAllTextAsync(work.At("stop"), "");
        }

        return Array.ConvertAll(await clients, report => JsonNode.Parse(report)!);
    }

    /// <summary>Returns when each host has stored another file.</summary>
    private static async Task AwaitUploadsAsync(AppFolder app)
    {
        var lines = await app.Orch.EventuallyAsync("exec app_web.1 grep -c . /uploads/log");
        await app.EventuallyAsync("web.1", $"sed 1,{lines}d /uploads/log | cut -d- -f1 | sort -u | xargs", "host1 host2 host3");
    }

    private static string Compose(int replicas, string settings) => $$"""
        services:
          web: { {{AppFolder.Idle}}, user: "33:33", deploy: {replicas: {{replicas}}, update_config: {monitor: 1s} },
                 volumes: [{type: bind, source: ./uploads, target: /uploads, x-orch: {{settings}} }] }
        """;
}
