using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Tests.Unit.Worker.Network.Tracing;

public sealed class SizeSearchTests
{
    [Theory]
    [InlineData(1450, 1)]
    [InlineData(1449, 12)]
    [InlineData(1230, 12)]
    [InlineData(SizeSearch.Small, 12)]
    public void The_search_finds_the_exact_size_and_needs_one_probe_on_a_good_path(int carried, int maxProbes)
    {
        var (search, probes) = (new SizeSearch(SizeSearch.Small, 1450), 0);
        for (; !search.IsDone; probes++)
            search = search.Next <= carried ? search.AfterReply() : search.AfterLoss();

        Assert.Equal(carried, search.Passed);
        Assert.InRange(probes, 1, maxProbes);
    }
}
