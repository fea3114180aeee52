namespace Orchestrator.Tests.Acceptance.Programs;

/// <summary><c>examples/stacks/queue.yml</c> with a real Redis, by the commands at its head.</summary>
public sealed class QueueTests
{
    private const string Workers = "service ls --filter name=queue_worker --format {{.Replicas}}";

    [Fact]
    public async Task Workers_go_from_zero_to_ten_and_back_and_lose_no_job()
    {
        await using var lab = await LabCluster.UpAsync(2);
        await lab.LoadProgramsAsync("redis");
        var orch = lab.Orch();
        var redis = orch.With("exec queue_redis redis-cli");
        await orch.DeployFileAsync("examples/stacks/queue.yml", "--resolve-image never queue");
        await orch.EventuallyAsync(Workers, "^0/0");

        await redis.RunAsync("-r 50 lpush jobs 5");
        await orch.EventuallyAsync(Workers, "^10/10");

        // The last job outlasts the cooldown and the default grace period, so its worker is removed in the middle of it.
        await redis.RunAsync("lpush jobs 40");
        await redis.EventuallyAsync("llen jobs", "^0$");
        await orch.EventuallyAsync(Workers, "^[01]/0");
        await redis.ShowsAsync("llen done", "^50$");
        await redis.EventuallyAsync("llen done", "^51$");
        await orch.ShowsAsync("service ps queue_worker", "to 0 .*: nothing has needed a replica for 10s");

        // Redis answers with an error, and its client exits with 0.
        await redis.RunAsync("set jobs text");
        await orch.EventuallyAsync("service ps queue_worker", "cannot autoscale: the metric is not known: .*WRONGTYPE");
        await orch.ShowsAsync(Workers, "^0/0");
    }
}
