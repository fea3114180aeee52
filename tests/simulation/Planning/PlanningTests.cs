using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Simulation.Planning;

[Trait("Seeded", "true")]
public sealed class PlanningTests
{
    public static TheoryData<ulong[]> Batches => [.. Seeds.Take(300).Chunk(150)];

    public static TheoryData<ulong[]> FullBatches => [.. Seeds.Take(1000).Chunk(250)];

    [Theory]
    [MemberData(nameof(Batches))]
    [InlineData(new ulong[] { 12009052 })] // a node leaves during a handover
    [InlineData(new ulong[] { 97524133331092 })] // another slot decides whether an old task stays beside a blocked update
    [InlineData(new ulong[] { 78992673800231 })] // a change of the spec ends the retries of a first start, and keeps the template
    [InlineData(new ulong[] { 5000000036 })] // a network is removed on which a service has only a stable address
    public void The_keys_miss_no_work_of_the_full_pass_and_the_indexes_equal_those_made_from_nothing(ulong[] seeds) =>
        Run(seeds, seed => new(seed));

    [Fact]
    public void A_cluster_volume_is_on_no_more_nodes_and_has_no_more_writers_than_it_allows() =>
        Run(Seeds.Take(40), seed => new(seed) { HasClusterVolumes = true });

    [Fact]
    public void The_clients_of_a_shared_folder_are_the_nodes_of_its_tasks() =>
        Run(Seeds.Take(60).Append(441UL), seed => new(seed) { HasSharedFolder = true }); // 441: a slot's last task lacks its volume

    [Fact]
    public void No_change_stops_a_running_job_and_no_secret_repeats_a_finished_one() =>
        Run(Seeds.Take(100), seed => new(seed) { HasJobs = true });

    [Fact]
    public void The_keys_miss_no_step_of_a_rebalancing()
    {
        var states = new HashSet<RebalanceMoveState>();
        Run(Seeds.Take(80), seed => new(seed) { Rebalances = true, MoveStates = states });
        Assert.True(!Seeds.IncludeDefault || states.Count == Enum.GetValues<RebalanceMoveState>().Length, string.Join(' ', states));
    }

    [Theory]
    [MemberData(nameof(FullBatches))]
    public void In_a_full_cluster_no_task_waits_while_a_lower_priority_holds_its_room(ulong[] seeds)
    {
        var runs = new List<PlanningRun>();
        Run(seeds, seed =>
        {
            runs.Add(new(seed) { IsFull = true });
            return runs[^1];
        });
        Assert.True(!Seeds.IncludeDefault || runs.Sum(run => run.Victims) > seeds.Length);
    }

    private static void Run(IEnumerable<ulong> seeds, Func<ulong, PlanningRun> create)
    {
        foreach (var seed in seeds)
        {
            try
            {
                create(seed).Run();
            }
            catch (Exception failure)
            {
                throw new InvalidOperationException($"SIM_SEED={seed}: {failure.Message}", failure);
            }
        }
    }
}
