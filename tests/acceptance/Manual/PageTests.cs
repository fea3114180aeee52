namespace Orchestrator.Tests.Acceptance.Manual;

/// <summary>Runs the commands of the guide's main pages as they are written, and checks what the pages promise.</summary>
public sealed class PageTests
{
    [Fact]
    public async Task The_guide_leads_from_an_empty_server_to_a_site_that_survives_the_loss_of_all_nodes()
    {
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(4, "--subnet", ReaderLab.Subnet, "--apart", "--no-firewall");
        var reader = new ReaderLab(lab, work);
        await reader.PrepareAsync("postgres:17", "python:3.13-slim");
        var (release, workstation) = (await reader.MakeReleaseAsync(), reader.Workstation);

        await reader.FollowGuideAsync(release, "web-app", "deploys", "backups", "more-nodes", "team", "ci", "previews");

        foreach (var host in lab.Hosts.Take(3))
            await workstation.EventuallyAsync($"curl -fsS --connect-to ::{host}: https://shop.example/", "^Hello, visitor ([6-9]|..+)\\.");
        await workstation.ShowsAsync("orch setup root@node1.shop.example root@node3.shop.example", "^Nothing to change");
        await workstation.RefusedAsync("curl -sS --max-time 2 node1.shop.example:2377", "timed out|Timeout");
        foreach (var (folder, password, host) in new[] { ("backups", "backup", "shop_data"), ("swarm-backups", "swarm", "@swarm") })
        {
            await workstation.ShowsAsync(
                $"sh -c 'restic --no-lock -r /home/shop/{folder} -p ~/cluster/{password}_password snapshots --json "
                + "| jq -r .[].hostname | sort -u'",
                $"^{host}$");
        }

        await workstation.RefusedAsync("sh -c 'ORCH_TOKEN=$(cat ~/cluster/ci_token) orch service logs staging_web'", "staging_web");

        await reader.FollowAsync("docs/guide/recovery.md", "/var/root/shop", release);
    }
}
