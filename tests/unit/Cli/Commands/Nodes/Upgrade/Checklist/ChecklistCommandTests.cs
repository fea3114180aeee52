using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Unit.Cli.Commands.Nodes.Upgrade.Checklist;

public sealed class ChecklistCommandTests
{
    private static readonly byte[] SocketTool = ModelJson.Write<IReadOnlyList<Service>>(
    [
        new()
        {
            Id = new("id"),
            Spec = new()
            {
                Name = "shop_backup", Labels = new Dictionary<string, string>(StringComparer.Ordinal) { ["orch.compose"] = "slow-start" },
                TaskTemplate = new() { ContainerSpec = new() { Mounts = [new() { Type = "bind", Source = "/var/run/docker.sock" }] } },
            },
        },
    ]);

    [Theory]
    [InlineData("--all --dry-run", "from-0.13.md\n")]
    [InlineData("--all --yes", $"2 nodes run orch {Release.Version}.\n")]
    public async Task The_steps_follow_the_plan_and_precede_the_first_restart(string arguments, string end)
    {
        await using var servers = await StartAsync("0.13.0");
        servers.Responses["/services"] = SocketTool;

        var result = await servers.UpgradeAsync(arguments);

        Assert.Equal((0, ""), (result.Code, result.Error));
        Assert.Contains("""
            orch swarm backup FILE

            After the upgrade:
            - shop_backup: If a tool on docker.sock finds containers by their container_name, deploy the stacks of those containers
              once.

            The manual has the details, and the steps that orch cannot check: docs/upgrade/from-0.13.md

            """, result.Out, StringComparison.Ordinal);
        Assert.EndsWith(end, result.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("0.14.0", "An upgrade from orch 0.14.0 needs no other steps.")]
    [InlineData("0.13.0", "No step that orch can check concerns this cluster. The manual has the others: docs/upgrade/from-0.13.md")]
    public async Task A_cluster_that_no_step_concerns_gets_one_line(string running, string line)
    {
        await using var servers = await StartAsync(running);

        var result = await servers.UpgradeAsync("--all --dry-run");

        Assert.EndsWith($"orch swarm backup FILE\n\n{line}\n", result.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cluster_that_runs_the_release_gets_no_line()
    {
        await using var servers = await StartAsync(Release.Version);

        var result = await servers.UpgradeAsync("--all --dry-run");

        Assert.EndsWith("- (runs this release)\n\n", result.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failed_lookup_is_named_with_its_steps_and_does_not_stop_the_upgrade()
    {
        await using var servers = await StartAsync("0.13.0");
        servers.Responses["/services"] = null;

        var result = await servers.UpgradeAsync("--all --yes");

        Assert.Equal((0, 3), (result.Code, servers.Acts.Count));
        Assert.Contains("- Could not be checked: A service with restart: \"no\"", result.Out, StringComparison.Ordinal);
        Assert.Contains("\nThe cluster did not list its services: page not found\n", result.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_dry_run_prints_the_steps_for_nodes_that_need_an_upgrade_by_hand()
    {
        await using var servers = await StartAsync("0.13.0");
        servers.Responses["/services"] = SocketTool;

        var result = await servers.UpgradeAsync("host2 --dry-run --ssh host2=root@10.0.0.1");

        Assert.Equal(1, result.Code);
        Assert.StartsWith("After the upgrade:\n- shop_backup: ", result.Out, StringComparison.Ordinal);
        Assert.EndsWith("No node was upgraded.\n", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_steps_to_another_release_are_left_to_its_manual()
    {
        await using var servers = await FakeServers.StartAsync(managers: 1, workers: 0, release: "0.14.0");

        var result = await servers.UpgradeAsync("--all --dry-run");

        Assert.EndsWith($"to orch {Release.Version}. Read docs/upgrade.md of orch 0.14.0.\n", result.Out, StringComparison.Ordinal);
    }

    private static async Task<FakeServers> StartAsync(string running)
    {
        var servers = await FakeServers.StartAsync(managers: 1, workers: 1, Release.Version);
        servers.Hosts.ForEach(host => host.Version = running);
        return servers;
    }
}
