using System.Text;
using System.Text.RegularExpressions;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Acceptance.WhatIf;

/// <summary>Compares <c>what-if --lose</c> with the real cut of that node, in random labs of three to five hosts with zones.</summary>
public sealed class PredictionTests(ITestOutputHelper output)
{
    private const int LostAfter = 5;

    public static TheoryData<int> Seeds { get; } =
        new(Enumerable.Range(1, int.Parse(Environment.GetEnvironmentVariable("ORCH_WHAT_IF_SEEDS") ?? "10")));

    [Theory, MemberData(nameof(Seeds))]
    public async Task Tasks_and_volumes_end_on_the_predicted_nodes_or_wait_for_the_predicted_reasons(int seed)
    {
        var random = new SeededRandom((ulong)seed);
        await using var lab = await LabCluster.UpAsync(3 + random.Below(3));
        await DeployAsync(lab, random);
        var before = await ObserveAsync(lab, "host1", []);
        var victim = before[random.Below(before.Length)].Split(' ')[^1];
        var manager = victim == "host1" ? "host2" : "host1";
        var result = await lab.Orch(manager).TryAsync($"what-if --lose {victim} --format json");
        output.WriteLine($"{result}");
        var report = ModelJson.Read<WhatIfReport>(Encoding.UTF8.GetBytes(result.Output));
        var predicted = string.Join('\n', before.Where(line => !line.EndsWith($" on {victim}")).Concat(Changes(report)).Order());

        await lab.CutAsync(victim);
        await lab.Orch(manager).EventuallyAsync("node inspect --format {{.Status.State}} " + victim, "down");
        await Wait.SecondsAsync(LostAfter); // a task that is predicted to wait has its chance

        await Wait.UntilAsync(AgreesAsync);
        await Wait.SecondsAsync(2);
        await AgreesAsync();

        async Task AgreesAsync()
        {
            var observed = string.Join('\n', await ObserveAsync(lab, manager, report.Tasks));
            Assert.True(predicted == observed, $"predicted:\n{predicted}\nobserved:\n{observed}");
        }
    }

    /// <summary>Returns when every task serves or has the scheduler's verdict, and every standby has its copy.</summary>
    private async Task DeployAsync(LabCluster lab, SeededRandom random)
    {
        var orch = lab.Orch();
        await orch.RunAsync($"swarm update --node-lost-after {LostAfter}s");
        foreach (var host in lab.Hosts)
            await orch.RunAsync($"node update --label-add zone=z{random.Below(2)} {host}");
        var stack = RandomStack.Write(random, (await lab.ListAsync<Node>("host1", "/nodes"))[0].Description!.Resources.NanoCpus / 1e9m);
        output.WriteLine(stack);
        await orch.WithInput(stack).RunAsync("stack deploy --detach -c - p");
        await Wait.UntilAsync(async () =>
        {
            var tasks = await lab.LiveTasksAsync();
            Assert.NotEmpty(tasks);
            Assert.All(tasks, task => Assert.True(task.IsServing() || task is { NodeId.Value: null or "", Status.Err.Length: > 0 }));
            Assert.All(await lab.ListAsync<VolumeOverview>("host1", "/orch/volumes"), owned =>
            {
                Assert.True(owned.Volume.Status.IsWritten);
                Assert.Equal(owned.Volume.Policy.Copies, owned.Volume.Status.Standbys.Count(standby => standby.Epoch > 0));
            });
        });
    }

    /// <summary>The reasons of slots that get no new task are the prediction's own words, so only the scheduler's are compared.</summary>
    private static IEnumerable<string> Changes(WhatIfReport report) => report.Tasks
        .Where(task => task.To is not null || !Regex.IsMatch(task.Reason!, "^no other node|^its restart condition"))
        .Select(task => $"{task.Service}.{task.Slot} " + (task.To is null ? $"waits: {task.Reason}" : $"on {task.To}"))
        .Concat(report.Volumes.Select(volume => $"volume {volume.Name} on {volume.To ?? volume.From}"));

    /// <summary>The sorted lines of all serving tasks, all volumes, and those of the given slots that wait.</summary>
    private static async Task<string[]> ObserveAsync(LabCluster lab, string manager, IReadOnlyList<WhatIfTask> slots)
    {
        var nodes = (await lab.ListAsync<Node>(manager, "/nodes")).ToDictionary(node => node.Id);
        var tasks =
            from task in await lab.LiveTasksAsync(manager)
            let node = nodes.GetValueOrDefault(task.NodeId)
            where node?.Status.State != NodeState.Down
            where task.IsServing() || slots.Any(slot => slot.Service == task.ServiceName && slot.Slot == task.Slot)
            select $"{task.ServiceName}.{task.Slot} "
                + (task.IsServing() ? $"on {node!.Description!.Hostname}" : $"waits: {task.Status.Err}");
        var volumes = (await lab.ListAsync<VolumeOverview>(manager, "/orch/volumes"))
            .Select(owned => $"volume {owned.Volume.Name} on {owned.Names[owned.Volume.Primary.Value]}");
        return [.. tasks.Concat(volumes).Order()];
    }
}
