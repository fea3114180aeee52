using System.Text.RegularExpressions;

namespace Orchestrator.Tests.Acceptance.Manual;

/// <summary>Runs the commands of the README and of the tutorial as they are written, and checks what the pages promise.</summary>
public sealed partial class PageTests
{
    [Fact]
    public async Task The_readme_gives_a_site_with_HTTPS_a_standby_copy_and_a_demo_that_leaves_nothing()
    {
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(3, "--subnet", ReaderLab.Subnet);
        var reader = new ReaderLab(lab, work);
        await reader.PrepareAsync("nginx:1", "postgres:17");
        await reader.Workstation.RunAsync("sh -c 'mkdir lib && mount --bind lib /var/lib'"); // a data root cannot be on an overlay

        Assert.Matches("GET .* -> Hello", await reader.FollowAsync("README.md", $"ORCH_HOST=unix://{lab.Socket("host1")}"));

        await lab.Orch().EventuallyAsync("service ls --format {{.Replicas}}", "^1/1\n3/3$");
        await reader.Workstation.EventuallyAsync("curl -fsS https://shop.example/", "^Welcome to nginx");
        await lab.Orch().EventuallyAsync("volume ls", "shop_data .* 1/1");
        await reader.Workstation.RunAsync("clone/orch demo down");
        Assert.False(Path.Exists(work.At("lib/orch-demo")));
    }

    [Fact]
    public async Task The_tutorial_leads_from_an_empty_server_to_a_site_that_is_backed_up_and_monitored()
    {
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(3, "--subnet", ReaderLab.Subnet, "--apart", "--no-firewall");
        var reader = new ReaderLab(lab, work);
        await reader.PrepareAsync("postgres:17", "python:3.13-slim");

        var printed = await reader.FollowAsync("docs/tutorial.md", await reader.MakeReleaseAsync());

        Assert.Matches("(?ms)^It works.$.*^The servers share a private network.$", printed);
        // Each visit is counted, through the move and the restore. The third is that of report.sh.
        Assert.Equal(
            ["Hello 1", "Welcome 2", "Welcome 4", "Welcome 5"], Visit().Matches(printed).Select(visit => visit.Result("${word} ${count}")));
        var workstation = reader.Workstation;
        foreach (var host in lab.Hosts)
            await workstation.EventuallyAsync($"curl -fsS --connect-to ::{host}: https://shop.example/", "^Welcome");
        await workstation.ShowsAsync("orch setup root@node1.shop.example root@node3.shop.example", "^Nothing to change");
        await workstation.RefusedAsync("curl -sS --max-time 2 node1.shop.example:2377", "timed out|Timeout");
        foreach (var (folder, password, host) in new[] { ("backups", "backup", "db_data"), ("swarm-backups", "swarm", "@swarm") })
        {
            await workstation.ShowsAsync(
                $"sh -c 'restic --no-lock -r /home/shop/{folder} -p ~/cluster/{password}_password snapshots --json "
                + "| jq -r .[].hostname | sort -u'",
                $"^{host}$");
        }

        await workstation.ShowsAsync("sh -c 'ORCH_TOKEN=$(cat ~/cluster/ci_token) orch service ls --format {{.Name}}'", "^shop_web$");

        var pings = await File.ReadAllTextAsync(work.At("pings.log"));
        Assert.Matches("/alerts .*\"test\":true", pings);
        Assert.Matches("/ping/KEY/fail .*broken", pings);
        File.Delete(work.At("pings.log"));
        await reader.Login("host2").RunAsync("sh -c 'find /etc/crontab /etc/cron.d -type f ! -name orch-report -delete && cron'");
        await workstation.EventuallyAsync("cat pings.log", "/ping/KEY .*Nothing needs a person");
    }

    [GeneratedRegex(@"^(?<word>Hello|Welcome) from .* Visit (?<count>\d+)\.$", RegexOptions.Multiline)]
    private static partial Regex Visit();
}
