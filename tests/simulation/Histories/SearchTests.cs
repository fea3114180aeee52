using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Orchestrator.Tests.Histories;

namespace Orchestrator.Tests.Simulation.Histories;

/// <summary>The generator and the shrinker, without a cluster.</summary>
public sealed class SearchTests
{
    private static readonly ImmutableArray<Step>[] Drawn =
        [.. Enumerable.Range(1, 200).Select(seed => HistoryGenerator.Generate((ulong)seed))];

    [Fact]
    public void Two_hundred_histories_have_every_step() =>
        Assert.Equal([Steps.Swarm], Steps.All.Except(Drawn.SelectMany(one => Steps.MixSharing(one, 0).Concat(Steps.MixEntrances(one, 0)))));

    [Fact]
    public void A_seed_and_a_printed_history_both_give_that_history_again() =>
        Assert.Equal<Step>(HistoryGenerator.Generate(1), Steps.Parse(string.Join(' ', Drawn[0])));

    [Fact]
    public async Task A_failure_shrinks_to_the_steps_that_cause_it()
    {
        var shrunk = await Shrinker.ShrinkAsync(Drawn.Select(Run).OfType<Failure>().First(), history => Task.FromResult(Run(history)));
        Assert.Matches(@"^mount-uploads deploy\S* write-upload rollback$", string.Join(' ', shrunk.History));

        static Failure? Run(ImmutableArray<Step> history) => Enumerable.Range(1, history.Length).Select(count => history[..count])
            .Where(start => Regex.IsMatch(string.Join(' ', start), "mount-uploads.* deploy.* write-upload.* rollback"))
            .Select(start => new Failure(start, new("A:uploads", ""))).FirstOrDefault();
    }
}
