using System.Collections.Immutable;
using Orchestrator.Tests.Acceptance.BesideCompose;

namespace Orchestrator.Tests.Acceptance.Oracle;

public sealed class ComparisonTests
{
    private const string Rerun = "seed | deploy | runs: 2 -> 1", Gain = "A seed no longer deletes rows.";

    private static readonly Section Entry = new(Gain, [], [Rerun]);

    private static readonly ImmutableDictionary<string, string> Nothing = ImmutableDictionary<string, string>.Empty;

    [Fact]
    public void Every_accepted_difference_has_a_gain_and_a_scenario()
    {
        List<string> scenarios = [.. CaseLab.All.Select(one => one.Name), .. HistoryTests.Scenarios, .. GuideTests.Scenarios];
        Assert.Distinct(scenarios);
        Assert.Empty(AcceptedDifferences.Read().Check(scenarios));
    }

    [Theory]
    [InlineData("WHAT USERS GAIN", Rerun)]
    [InlineData(" ", Rerun)]
    [InlineData(Gain)]
    [InlineData(Gain, "gone | deploy | runs: 2 -> 1")]
    public void An_entry_without_a_gain_a_difference_or_a_scenario_is_refused(string gain, params string[] lines)
    {
        Assert.Empty(new AcceptedDifferences([Entry]).Check(["seed"]));
        Assert.Single(new AcceptedDifferences([new(gain, [], lines)]).Check(["seed"]));
    }

    [Fact]
    public async Task Equal_runs_and_listed_differences_pass()
    {
        Assert.Empty(await CompareAsync([Deploy("1")], [Deploy("1")]));
        Assert.Empty(await CompareAsync([Deploy("2")], [Deploy("1")], Entry));
    }

    [Fact]
    public async Task An_unlisted_difference_fails_and_prints_its_line()
    {
        Assert.EndsWith($"\n{Rerun}", Assert.Single(await CompareAsync([Deploy("2")], [Deploy("1")])));
        Assert.EndsWith("runs: 2 -> none", Assert.Single(await CompareAsync([Deploy("2")], [Deploy("2") with { Seen = Nothing }])));
    }

    [Fact]
    public async Task A_listed_difference_that_is_gone_fails() =>
        Assert.Contains("Remove them", Assert.Single(await CompareAsync([Deploy("2")], [Deploy("2")], Entry)));

    [Fact]
    public async Task A_stop_of_the_release_is_one_difference_and_a_stop_of_today_s_program_always_fails()
    {
        var stopped = Deploy("1") with { Seen = Nothing, Stop = "C:src" };
        var errors = await CompareAsync([stopped], [Deploy("1"), Deploy("2")]);

        Assert.EndsWith("GAIN\nseed | deploy | stop: C:src -> none", Assert.Single(errors));
        Assert.Contains("does not come to its end", Assert.Single(await CompareAsync([stopped], [stopped])));
    }

    [Fact]
    public async Task A_problem_that_one_lab_lists_later_is_no_difference()
    {
        var reads = 0;
        var late = Deploy("1") with { ReadState = () => ++reads > 2 ? ListAsync("TaskExited") : ListAsync() };
        var comparison = new Comparison(new([]), TestTimeout.Default);

        await comparison.CompareAsync("seed", report => report(late), report => report(WithProblem("deploy")));

        Assert.Equal((0, 3), (comparison.Errors.Count, reads));
    }

    [Fact]
    public async Task A_problem_that_only_one_lab_lists_is_a_difference_of_its_first_step()
    {
        var errors = await CompareAsync([WithProblem("deploy"), WithProblem("pause")], [Deploy("1"), Deploy("1") with { Step = "pause" }]);

        Assert.EndsWith("GAIN\nseed | deploy | problem TaskExited: listed -> none", Assert.Single(errors));
    }

    [Fact]
    public async Task An_exception_of_a_run_is_thrown_after_the_other_run_has_removed_its_lab()
    {
        var lab = "";

        await Assert.ThrowsAsync<TimeoutException>(() => new Comparison(new([]), TimeSpan.Zero).CompareAsync(
            "seed", _ => throw new TimeoutException(), async report =>
            {
                using var folder = new ScratchFolder();
                lab = folder.Path;
                await report(Deploy("1"));
            }));

        Assert.False(lab == "" || Directory.Exists(lab));
    }

    private static Task<IReadOnlyDictionary<string, string>> ListAsync(params string[] codes) =>
        Task.FromResult<IReadOnlyDictionary<string, string>>(codes.ToDictionary(code => $"problem {code}", _ => "listed"));

    private static Checkpoint Deploy(string runs) => new("deploy", Nothing.Add("runs", runs), () => ListAsync());

    private static Checkpoint WithProblem(string step) =>
        Deploy("1") with { Step = step, ReadState = () => ListAsync("TaskExited") };

    private static async Task<IReadOnlyCollection<string>> CompareAsync(Checkpoint[] released, Checkpoint[] today, params Section[] entries)
    {
        var comparison = new Comparison(new(entries), TimeSpan.Zero);
        await comparison.CompareAsync("seed", Replay(released), Replay(today));
        return comparison.Errors;

        static ScenarioRun Replay(Checkpoint[] checkpoints) => async report =>
        {
            foreach (var checkpoint in checkpoints)
                await report(checkpoint);
        };
    }
}
