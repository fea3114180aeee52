namespace Orchestrator.Tests.Simulation.Deploys;

[Trait("Seeded", "true")]
public sealed class StackTests
{
    [Fact]
    public Task No_version_runs_before_its_migration_and_every_deploy_ends_with_one_version_under_random_releases_and_faults() =>
        RunAsync(40, seed => new StackRun(seed).RunAsync());

    [Fact]
    public Task Every_operation_ends_with_a_true_verdict_and_no_volume_has_two_writers_under_random_mistakes() =>
        RunAsync(10, seed => new MistakeRun(seed).RunAsync());

    [Fact]
    public Task A_rollback_reaches_the_last_release_that_worked_and_no_change_skips_a_migration_or_downgrades_data() =>
        RunAsync(20, seed => new IncidentRun(seed).RunAsync());

    private static async Task RunAsync(int seeds, Func<ulong, Task> run)
    {
        foreach (var seed in Seeds.Take(seeds))
        {
            try
            {
                await run(seed);
            }
            catch (Exception failure)
            {
                throw new InvalidOperationException($"SIM_SEED={seed}: {failure.Message}", failure);
            }
        }
    }
}
