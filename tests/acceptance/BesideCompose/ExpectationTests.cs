namespace Orchestrator.Tests.Acceptance.BesideCompose;

public sealed class ExpectationTests
{
    private static readonly ComposeCase Case = new("keys", "mode", "up; look mode a 'stat -c %a /f'");
    private static readonly Expectation Same = new(Case, new("mode", [Case.Digest], ["up 1: ok", "mode: 600"]), null);
    private static readonly Expectation Listed = Same with { Difference = new("mode", ["fault", "It is lost."], ["mode: 444"]) };

    [Fact]
    public void Recorded_and_listed_results_pass()
    {
        Assert.Null(Same.CheckFiles() ?? Same.Compare(["up 1: ok", "mode: 600"]));
        Assert.Null(Listed.CheckFiles() ?? Listed.Compare(["up 1: ok", "mode: 444"]));
    }

    [Fact]
    public void An_unlisted_difference_fails_and_prints_its_entry()
    {
        Assert.EndsWith("\n== mode | fault | REASON\nmode: 444", Same.Compare(["up 1: ok", "mode: 444"]));
        Assert.EndsWith("\n== mode | fault | It is lost.\nmode: 400", Listed.Compare(["up 1: ok", "mode: 400"]));
    }

    [Fact]
    public void A_missing_result_fails() => Assert.Contains("mode: 600", Same.Compare(["up 1: ok"]));

    [Fact]
    public void A_listed_difference_that_is_gone_fails() => Assert.Contains("Remove its entry", Listed.Compare(["up 1: ok", "mode: 600"]));

    [Fact]
    public void The_recording_of_a_changed_case_is_refused() =>
        Assert.Contains("stale", (Same with { Case = Case with { Script = "up" } }).CheckFiles());

    [Theory]
    [InlineData("fault", "REASON", "mode: 444")]
    [InlineData("maybe", "It is lost.", "mode: 444")]
    [InlineData("fault", "It is lost.", "mode: 600")]
    [InlineData("fault", "It is lost.", "owner: 0")]
    public void An_entry_needs_a_kind_a_reason_and_a_result_that_differs(string kind, string reason, string result) =>
        Assert.NotNull((Same with { Difference = new("mode", [kind, reason], [result]) }).CheckFiles());
}
