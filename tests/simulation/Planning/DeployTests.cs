namespace Orchestrator.Tests.Simulation.Planning;

[Trait("Seeded", "true")]
public sealed class DeployTests
{
    public static TheoryData<ulong[]> Batches => [.. Seeds.Take(100).Chunk(50)];

    [Theory]
    [MemberData(nameof(Batches))]
    public void Deploys_keep_their_rules_under_faults_of_images_nodes_clocks_and_leaders_and_end_when_the_faults_do(ulong[] seeds)
    {
        foreach (var seed in seeds)
            Run(seed, TimeSpan.FromMinutes(1));
    }

    [Fact]
    public void The_leader_decides_the_same_whatever_the_clocks_of_nodes_and_of_other_managers_show()
    {
        foreach (var seed in Seeds.Take(50))
            Assert.Equal(Run(seed, TimeSpan.Zero), Run(seed, TimeSpan.FromHours(1)));
    }

    private static List<string> Run(ulong seed, TimeSpan skew)
    {
        try
        {
            return new DeployRun(seed, skew).Run();
        }
        catch (Exception failure)
        {
            throw new InvalidOperationException($"SIM_SEED={seed}: {failure.Message}", failure);
        }
    }
}
