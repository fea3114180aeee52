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

    /// <summary>The database's two volumes leave two nodes, and a new constraint then allows only one of these nodes.</summary>
    [Fact]
    public void Volumes_on_two_nodes_meet_on_one_of_them_if_their_target_no_longer_fits() => new VolumeRun(97524133330951).Run();

    [Fact]
    public void A_volume_of_a_database_at_zero_is_abandoned_although_no_node_fits_its_reader_too() => new VolumeRun(97524133332185).Run();
}
