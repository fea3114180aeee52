using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Shared.Model;

public sealed class Ipv4RangeTests
{
    private static readonly Ipv4Range[] Ranges = [new(10, 12), new(0, 1)];

    [Theory]
    [InlineData(10u, "10-12 0-1")]
    [InlineData(12u, "12-12 0-1 10-11")]
    [InlineData(0u, "0-1 10-12")]
    [InlineData(5u, "10-12 0-1")]
    public void A_round_has_every_address_once(uint start, string round) =>
        Assert.Equal(round, string.Join(' ', Ipv4Range.Rotate(Ranges, start).Select(r => $"{r.First}-{r.Last}")));

    [Theory]
    [InlineData(10u, 11u)]
    [InlineData(12u, 0u)]
    [InlineData(1u, 10u)]
    [InlineData(5u, null)]
    public void The_first_range_follows_the_last(uint address, uint? next) => Assert.Equal(next, Ipv4Range.Next(Ranges, address));

    [Fact]
    public void The_search_ends_at_the_highest_address() =>
        Assert.Null(new Ipv4Range(uint.MaxValue, uint.MaxValue).FindFree(new HashSet<uint> { uint.MaxValue }));
}
