using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Manager.State.Tables;

/// <summary>The sets of addresses and subnets, beside a plain list.</summary>
public sealed class AddressSetTests
{
    [Theory]
    [InlineData(0u)]
    [InlineData(uint.MaxValue - 299)]
    public void A_set_of_numbers_finds_the_next_free_one_and_has_no_runs_that_touch(uint lowest)
    {
        var (random, set, list) = (new SeededRandom(1), NumberSet.Empty, new List<uint>());
        for (var step = 0; step < 8_000; step++)
        {
            var adds = list.Count == 0 || random.Below(10) < (step < 4_000 ? 6 : 3);
            var number = adds ? lowest + (uint)random.Below(300) : list[random.Below(list.Count)];
            set = set.With(number, adds ? 1 : -1);
            if (adds)
                list.Add(number);
            else
                list.Remove(number);

            var (members, from) = (list.Select(n => (long)n).ToHashSet(), lowest + (uint)random.Below(300));
            Assert.Equal(members.Contains(from), set.Contains(from));
            Assert.Equal(Enumerable.Range(0, 301).Select(i => (long)from + i).First(n => !members.Contains(n)), (long)set.NextFree(from));
            Assert.Equal(members.Count(n => !members.Contains(n + 1)), set.Runs.Count);
        }
    }

    [Fact]
    public void Sets_with_the_same_numbers_are_equal()
    {
        var set = NumberSet.Empty.With(1, 1).With(2, 1).With(3, 1);
        Assert.Equal(set, NumberSet.Empty.With(3, 1).With(1, 1).With(4, 1).With(2, 1).With(4, -1));
        Assert.NotEqual(set, set.With(1, -1));
        Assert.NotEqual(set, set.With(1, 1));
    }

    [Fact]
    public void A_set_of_subnets_finds_an_overlap_exactly_if_there_is_one()
    {
        var (random, set, list) = (new SeededRandom(1), SubnetSet.Empty, new List<IpSubnet>());
        for (var step = 0; step < 3_000; step++)
        {
            list.Add(Next());
            set = set.With([list[^1]], 1);
            if (list.Count > 40)
                (set, list) = (set.With([list[0]], -1), list[1..]);

            var asked = Next();
            var overlapping = list.FindAll(asked.Overlaps);
            if (set.FindOverlap(asked) is { } found)
                Assert.Contains(found, overlapping);
            else
                Assert.Empty(overlapping);
        }

        IpSubnet Next() =>
            IpSubnet.Around(InetAddress.FromV4((uint)random.Below(1 << 14)), random.Below(200) == 0 ? 0 : (22 + random.Below(11)));
    }
}
