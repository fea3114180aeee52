using System.Text;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Acceptance.Rebalance;

/// <summary>The example of rebalancing on three hosts, of which host3 has returned empty.</summary>
public sealed class RebalanceTests
{
    [Fact]
    public async Task A_task_with_a_volume_moves_only_on_request_and_with_its_data_and_no_request_fails()
    {
        await using var lab = await LabCluster.UpAsync(3);
        var orch = await DeployAsync(lab);
        await UnderRequestsAsync(lab, async () =>
        {
            await orch.RunAsync("rebalance --yes");
            await IsSpreadAsync(lab, "site_web", 2, 2, 2);
            await IsSpreadAsync(lab, "site_notes", 1, 2);

            await orch.RunAsync("rebalance --yes --with-data");
            await IsSpreadAsync(lab, "site_notes", 1, 1, 1);
            await orch.EventuallyAsync("service logs --raw site_notes", @"found [1-9]\d* lines");
        });

        // The example's last commands. A higher exit code is a verdict.
        Assert.NotEqual(1, (await orch.TryAsync("what-if --lose host3")).ExitCode);
        Assert.NotEqual(1, (await orch.TryAsync("what-if")).ExitCode);
    }

    [Fact]
    public async Task With_the_setting_tasks_return_after_a_drain_and_no_request_fails()
    {
        await using var lab = await LabCluster.UpAsync(3);
        var orch = await DeployAsync(lab);
        await orch.RunAsync("rebalance --yes --with-data");
        await UnderRequestsAsync(lab, async () =>
        {
            await orch.RunAsync("node update --availability drain host3");
            await Wait.UntilAsync(() => IsSpreadAsync(lab, "site_web", 3, 3));
            await orch.RunAsync("node update --availability active host3");
            await orch.RunAsync("swarm update --rebalance auto");
            await EndsSpreadAsync(lab);
        });
    }

    [Fact]
    public async Task The_next_leader_finishes_the_moves()
    {
        await using var lab = await LabCluster.UpAsync(3);
        // With these times no node counts as lost while the leader's daemon restarts, however slow the machine is.
        await lab.Orch().RunAsync("swarm update --dispatcher-heartbeat 30s --node-lost-after 10m");
        var orch = await DeployAsync(lab);
        var (leader, _) = await lab.RolesAsync();

        await orch.RunAsync("rebalance --yes --detach site_web");
        await lab.CrashDaemonsAsync(leader);

        await EndsSpreadAsync(lab);
    }

    private static async Task<CommandRunner> DeployAsync(LabCluster lab)
    {
        var orch = lab.Orch();
        await orch.RunAsync("node update --availability drain host3");
        await orch.DeployFileAsync("examples/stacks/rebalance.yml", "site");
        await orch.RunAsync("node update --availability active host3");
        return orch;
    }

    private static Task UnderRequestsAsync(LabCluster lab, Func<Task> change) =>
        Repeater.NoneFailsAsync([lab.Network().Repeat($"http://{lab.Endpoint("host1", 8091)}/")], change);

    private static Task EndsSpreadAsync(LabCluster lab) => Wait.UntilAsync(async () =>
    {
        await IsSpreadAsync(lab, "site_web", 2, 2, 2);
        var run = ModelJson.Read<RebalanceRun>(Encoding.UTF8.GetBytes(await lab.Orch().RunAsync("rebalance --status --format json")));
        Assert.Equal(RebalanceMoveState.Done, Assert.Single(run.Moves.Select(move => move.State).Distinct()));
    });

    /// <param name="counts">The tasks of each node that has any, in ascending order.</param>
    private static async Task IsSpreadAsync(LabCluster lab, string service, params int[] counts)
    {
        var tasks = (await lab.LiveTasksAsync()).Where(task => task.ServiceName == service).ToList();
        Assert.All(tasks, task => Assert.True(task.IsServing()));
        Assert.Equal(counts, tasks.CountBy(task => task.NodeId).Select(node => node.Value).Order());
    }
}
