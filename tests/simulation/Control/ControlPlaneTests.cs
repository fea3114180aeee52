namespace Orchestrator.Tests.Simulation.Control;

[Trait("Seeded", "true")]
public sealed class ControlPlaneTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    public static TheoryData<ulong[]> Batches => [.. Seeds.Take(100).Chunk(20)];

    [Theory]
    [MemberData(nameof(Batches))]
    public void Whatever_happens_the_cluster_becomes_what_was_asked_for(ulong[] seeds)
    {
        foreach (var seed in seeds)
            Simulate(seed);
    }

    [Theory]
    [InlineData(7)]
    [InlineData(4711)]
    public void The_same_seed_gives_the_same_state(ulong seed) => Assert.Equal(Simulate(seed), Simulate(seed));

    private static string Simulate(ulong seed)
    {
        try
        {
            var plane = new SimulatedControlPlane(seed);
            for (var act = 0; act < 25; act++)
                plane.Act();
            plane.Heal();
            Assert.True(
                plane.RunUntil(s => Convergence.Missing(s, plane.Agents) is null, Timeout),
                Convergence.Missing(plane.State, plane.Agents));
            return plane.Digest;
        }
        catch (Exception failure)
        {
            throw new InvalidOperationException($"SIM_SEED={seed}: {failure.Message}", failure);
        }
    }
}
