namespace Orchestrator.Tests.Unit.Manual;

/// <summary>The acceptance tests find where orch differs from Docker Compose. Users read that in <c>compose.md</c>.</summary>
public sealed class ComposeDifferenceTests
{
    private const string Quote = "# manual: ";

    [Fact]
    public void The_manual_states_every_intended_difference()
    {
        var page = string.Join(' ', File.ReadLines(Checkout.At("docs/reference/compose.md")).Select(line => line.Trim()));
        var lines = File.ReadAllLines(Checkout.At("tests/acceptance/BesideCompose/differences.txt"));
        var entries = lines.Zip(lines.Skip(1), (above, heading) => (Above: above, Heading: heading))
            .Where(entry => entry.Heading.Split(" | ") is [_, "intended", ..]).ToList();

        Assert.NotEmpty(entries);
        Assert.All(entries, entry =>
        {
            Assert.StartsWith(Quote, entry.Above, StringComparison.Ordinal);
            Assert.Contains(entry.Above[Quote.Length..], page, StringComparison.Ordinal);
        });
    }
}
