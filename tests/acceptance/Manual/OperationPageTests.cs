namespace Orchestrator.Tests.Acceptance.Manual;

/// <summary>Runs the guide's pages about the operation of a cluster, after the pages that build that cluster.</summary>
public sealed class OperationPageTests
{
    [Fact]
    public async Task The_guide_upgrades_a_database_renames_a_stack_and_replaces_the_first_node()
    {
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(4, "--subnet", ReaderLab.Subnet, "--apart", "--no-firewall");
        var reader = new ReaderLab(lab, work);
        await reader.PrepareAsync("postgres:17", "postgres:18", "python:3.13-slim", "patroni");
        var workstation = reader.Workstation;

        await reader.FollowGuideAsync(
            await reader.MakeReleaseAsync(),
            "web-app", "backups", "more-nodes", "team", "ci", "previews", "https", "databases", "volumes", "monitoring", "chores", "nodes",
            "small-servers", "troubleshooting");

        await workstation.ShowsAsync("sh -c 'orch node ls --format {{.Hostname}} | sort'", "^host2\nhost3\nhost4$");
        await workstation.ShowsAsync("sh -c 'ORCH_TOKEN=$(cat ~/cluster/ci_token) orch stack ls --format {{.Name}}'", "^shop$");
        await workstation.EventuallyAsync("curl -fsS --connect-to ::host4: https://shop.example/", "^Hello, visitor");
        await workstation.EventuallyAsync(
            "curl -sS --connect-to ::host4: https://orch.shop.example/", "<title>orch: log in");
        Assert.DoesNotMatch("staging|preview", await workstation.RunAsync("orch volume ls --all"));
        var pings = await File.ReadAllTextAsync(work.At("pings.log"));
        Assert.Matches("/alerts .*\"test\":true", pings);
        Assert.Matches("/ping/KEY", pings);
    }
}
