using Orchestrator.Daemon.Tracing;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Daemon.Tracing;

public sealed class TraceTargetTests
{
    [Theory]
    [InlineData("web", "web")]
    [InlineData("shop_db:5432", "shop_db:5432/tcp")]
    [InlineData("10.0.0.2:53/udp", "10.0.0.2:53/udp")]
    [InlineData("fd00:0::2", "fd00::2")]
    [InlineData("[fd00::2]:80", "[fd00::2]:80/tcp")]
    [InlineData("[::ffff:10.0.0.2]:80", "10.0.0.2:80/tcp")]
    public void A_destination_is_read_into_its_usual_form(string text, string usual)
    {
        var problems = new List<Problem>();

        Assert.Equal(usual, TraceTarget.Parse(text, problems).ToString());
        Assert.Empty(problems);
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData("web:0", 1)]
    [InlineData("web/udp", 1)]
    [InlineData("0.0.0.0:80", 1)]
    [InlineData("224.0.0.1", 1)]
    [InlineData("a b:65536/sctp", 3)]
    public void Every_problem_of_a_destination_is_reported(string text, int count)
    {
        var problems = new List<Problem>();

        TraceTarget.Parse(text, problems);

        Assert.Equal(Enumerable.Repeat("to", count), problems.Select(problem => problem.Where));
    }
}
