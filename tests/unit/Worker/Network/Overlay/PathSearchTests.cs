using System.Net;
using Orchestrator.Worker.Network.Overlay;

namespace Orchestrator.Tests.Unit.Worker.Network.Overlay;

public sealed class PathSearchTests
{
    private const int Limit = 1450;

    private static readonly PathSearch Start = new(IPAddress.Parse("192.0.2.1"), Limit);

    [Theory]
    [InlineData(1450)]
    [InlineData(1449)]
    [InlineData(1350)]
    [InlineData(1230)]
    public void A_search_finds_the_largest_packet_that_passes(int mtu)
    {
        var found = Run(Start, (size, _) => size <= mtu);
        Assert.Equal((mtu, PathSearch.Interval), (found.Mtu, found.Due));
    }

    [Fact]
    public void An_outage_at_any_step_of_a_search_lowers_no_MTU()
    {
        for (var first = 0; first < 15; first++)
        {
            for (var length = 1; length < 8; length++)
                Assert.Equal(Limit, Run(Start with { Mtu = Limit }, (_, step) => step < first || step >= first + length).Mtu);
        }
    }

    [Fact]
    public void A_peer_that_does_not_reply_keeps_its_result_and_is_probed_less_often()
    {
        var (search, delays) = (Start with { Mtu = 1300 }, new List<double>());
        for (var attempt = 0; attempt < 12; attempt++)
            delays.Add((search = Run(search, (_, _) => false)).Due.TotalSeconds);
        Assert.Equal(1300, search.Mtu);
        Assert.Equal([1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 600, 600], delays);
    }

    /// <summary>Probes at time zero until the search pauses.</summary>
    /// <param name="passes">Gets the size and the number of each probe.</param>
    private static PathSearch Run(PathSearch search, Func<int, int, bool> passes)
    {
        var step = 0;
        do
            search = search.After(passes(search.Next, step++), TimeSpan.Zero);
        while (search.Due == TimeSpan.Zero);
        return search;
    }
}
