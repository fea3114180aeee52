namespace Orchestrator.Tests.Simulation.Managers;

/// <summary>Managers and their clients alone; see <see cref="SeedRunner"/> for how to run more, or one.</summary>
[Trait("Seeded", "true")]
public sealed class QuorumTests(ITestOutputHelper output)
{
    [Fact]
    public void No_acknowledged_write_is_lost_or_applied_twice_and_reads_are_never_stale() =>
        output.WriteLine(SeedRunner.Many(200, workers: false, _ => { }));

    [Theory]
    [InlineData(11)]
    [InlineData(14)]
    public void The_same_script_has_the_same_transcript(ulong seed)
    {
        var script = Script.Generate(seed, workers: false);
        var first = SeedRunner.One(script, _ => { });
        var second = SeedRunner.One(Script.Parse(script.ToString()), _ => { });
        Assert.Equal(first.Transcript, second.Transcript);
        Assert.Equal(first.Digest, second.Digest);
    }
}
