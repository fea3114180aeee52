namespace Orchestrator.Tests.Simulation.Versions;

[Trait("Seeded", "true")]
public sealed class VersionTests
{
    [Fact]
    public async Task Every_task_gets_the_image_the_login_and_the_secret_of_its_version_through_random_deploys_and_failures()
    {
        foreach (var seed in Seeds.Take(40))
        {
            try
            {
                await new VersionRun(seed).RunAsync();
            }
            catch (Exception failure)
            {
                throw new InvalidOperationException($"SIM_SEED={seed}: {failure.Message}", failure);
            }
        }
    }
}
