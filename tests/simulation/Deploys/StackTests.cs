namespace Orchestrator.Tests.Simulation.Deploys;

[Trait("Seeded", "true")]
public sealed class StackTests
{
    [Fact]
    public async Task No_version_runs_before_its_migration_and_every_deploy_ends_with_one_version_under_random_releases_and_faults()
    {
        foreach (var seed in Seeds.Take(40))
        {
            try
            {
                await new StackRun(seed).RunAsync();
            }
            catch (Exception failure)
            {
                throw new InvalidOperationException($"SIM_SEED={seed}: {failure.Message}", failure);
            }
        }
    }
}
