using System.Text.RegularExpressions;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Tests.Unit.Shared.Model.Problems;

public sealed partial class ProblemTypeTests
{
    [Fact]
    public void Every_text_renders_without_its_arguments_and_with_all_of_them()
    {
        Assert.All(ProblemTypes.All, type =>
        {
            var names = Name().Matches(string.Concat(type.Summary, type.Message, type.Advice, type.Command, type.Remedies));
            (string, object?)[] all = [.. names.Select(name => (name.Groups[1].Value, (object?)"x"))];
            foreach (var problem in new[] { type.On(new("volume", "id", "name")), type.On(new("volume", "id", "name"), all) })
            {
                var shown = problem.Rendered();
                Assert.DoesNotMatch(@"[][{}]", string.Concat(shown.Summary, shown.Message, shown.Advice, shown.Command));
            }
        });
    }

    [Fact]
    public void A_remedy_that_gives_data_up_is_marked_and_follows_the_safe_ones() => Assert.All(ProblemTypes.All, type =>
    {
        (string, object?)[] all = [.. Name().Matches(type.Remedies).Select(name => (name.Groups[1].Value, (object?)"x"))];
        var shown = type.On(new("volume", "id", "name"), all).Rendered();
        Assert.Equal(shown.Remedies.SkipWhile(remedy => !ProblemType.IsDestructive(remedy)), shown.DestructiveRemedies ?? []);
        Assert.False(shown.Remedies is [var first, ..] && ProblemType.IsDestructive(first));
    });

    [Fact]
    public void An_argument_stays_text_in_a_sentence_and_in_a_command()
    {
        var type =
            new ProblemType(ProblemSeverity.Warning, "{name}", "[error?it failed: {error}][error!it waits]") { Command = "rm {name}" };
        var problem = type.On(new("volume", "id", "a; b"), ("error", "[x?{name}]"));
        Assert.Equal(("it failed: [x?{name}]", "rm 'a; b'"), (type.Fill(type.Message, problem), type.FillCommand(problem)));
    }

    [Fact]
    public void A_code_of_a_later_release_is_shown_with_its_text()
    {
        var problem = ProblemTypes.Find("FanStopped").On(new("node", "id", "one"), ("error", "it is hot")).Rendered();
        Assert.Equal(("one reports FanStopped", "it is hot"), (problem.Summary, problem.Message));
    }

    [Fact]
    public void A_node_cannot_report_an_event_as_a_cause_or_as_a_condition() => Assert.Equal(
        ("TaskFailed", "RepeatedFailure"),
        (ProblemTypes.FindCause("VolumeWritesLost").Code, ProblemTypes.FindCondition("VolumeWritesLost").Code));

    [Fact]
    public void A_person_gets_times_in_the_local_zone_and_to_the_second()
    {
        var zone = TimeZoneInfo.CreateCustomTimeZone("east", TimeSpan.FromHours(2), null, null);
        Assert.Equal(
            "between 2026-01-01 23:59:58 and 00:00:03",
            TimeText.Round("between 2026-01-01T21:59:58.123Z and 2026-01-01T22:00:03.000Z", zone, new(2026, 1, 2, 9, 0, 0, TimeSpan.Zero)));
    }

    [GeneratedRegex(@"[\[{](\w+)")]
    private static partial Regex Name();
}
