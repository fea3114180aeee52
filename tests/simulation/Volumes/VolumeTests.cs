namespace Orchestrator.Tests.Simulation.Volumes;

[Trait("Seeded", "true")]
public sealed class VolumeTests
{
    [Fact]
    public void A_volume_has_one_writer_loses_no_write_unreported_and_every_move_ends()
    {
        foreach (var seed in Seeds.Take(60))
        {
            try
            {
                new VolumeRun(seed).Run();
            }
            catch (Exception failure)
            {
                throw new InvalidOperationException($"SIM_SEED={seed}: {failure.Message}", failure);
            }
        }
    }
}
