namespace Orchestrator.Tests.Simulation.Planning;

[Trait("Seeded", "true")]
public sealed class PlanningTests
{
    public static TheoryData<ulong[]> Batches => [.. Seeds.Take(300).Chunk(150)];

    [Theory]
    [MemberData(nameof(Batches))]
    [InlineData(new ulong[] { 12009052 })] // a node leaves during a handover
    public void The_keys_miss_no_work_of_the_full_pass_and_the_indexes_equal_those_made_from_nothing(ulong[] seeds)
    {
        foreach (var seed in seeds)
        {
            try
            {
                new PlanningRun(seed).Run();
            }
            catch (Exception failure)
            {
                throw new InvalidOperationException($"SIM_SEED={seed}: {failure.Message}", failure);
            }
        }
    }
}
