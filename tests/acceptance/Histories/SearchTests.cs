using System.Collections.Immutable;

namespace Orchestrator.Tests.Acceptance.Histories;

/// <summary>The generator, the shrinker and the list of known faults, without a lab.</summary>
public sealed class SearchTests
{
    private static readonly KnownFault Planted = new("", "A:.*", "!copies mount-uploads deploy.* write-upload rollback", "");

    private static readonly ImmutableArray<Step>[] Drawn =
        [.. Enumerable.Range(1, 200).Select(seed => HistoryGenerator.Generate((ulong)seed))];

    [Fact]
    public void Two_hundred_histories_have_every_step() => Assert.Empty(Steps.All.Except(Drawn.SelectMany(history => history)));

    [Fact]
    public void A_seed_and_a_printed_history_both_give_that_history_again() =>
        Assert.Equal<Step>(HistoryGenerator.Generate(1), Steps.Parse(string.Join(' ', Drawn[0])));

    [Fact]
    public async Task A_failure_shrinks_to_the_steps_that_cause_it()
    {
        var shrunk = await Shrinker.ShrinkAsync(Drawn.Select(Run).OfType<Failure>().First(), history => Task.FromResult(Run(history)));
        Assert.Matches(@"^mount-uploads deploy\S* write-upload rollback$", string.Join(' ', shrunk.History));

        static Failure? Run(ImmutableArray<Step> history) => Enumerable.Range(1, history.Length).Select(count => history[..count])
            .Where(Planted.IsPossibleIn).Select(start => new Failure(start, new("A:uploads", ""))).FirstOrDefault();
    }

    [Theory]
    [InlineData("A:uploads", "git mount-uploads deploy write-upload deploy rollback", true)]
    [InlineData("A:uploads", "copies mount-uploads deploy write-upload deploy rollback", false)]
    [InlineData("B:uploads", "git mount-uploads deploy write-upload deploy rollback", false)]
    [InlineData("A:uploads", "git mount-uploads deploy rollback write-upload deploy", false)]
    public void A_known_fault_explains_only_its_symptom_after_its_steps(string symptom, string history, bool isExplained) =>
        Assert.Equal(isExplained, Planted.Explains(new(Steps.Parse(history), new(symptom, ""))));
}
