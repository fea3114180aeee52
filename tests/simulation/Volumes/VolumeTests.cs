namespace Orchestrator.Tests.Simulation.Volumes;

[Trait("Seeded", "true")]
public sealed class VolumeTests
{
    [Fact]
    public void A_volume_has_one_writer_loses_no_write_unreported_and_every_move_ends() => Run(Seeds.Take(60), seed => new(seed));

    [Fact]
    public void A_shared_folder_has_one_server_and_its_moves_restart_no_task() =>
        // 239: a reason names another volume. 918: the task's plain volume moves to a node without GlusterFS.
        // 130750616895516: the share ends in the entry that begins the epoch of an abandoned volume.
        Run([.. Seeds.Take(60), 239, 918, 130750616895516], seed => new(seed) { HasSharedFolder = true });

    private static void Run(IEnumerable<ulong> seeds, Func<ulong, VolumeRun> create)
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
