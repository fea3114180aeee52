using System.Collections.Immutable;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Tests.Unit.Shared.Lean;

/// <summary>System.Linq is the reference.</summary>
public sealed class LeanLinqTests
{
    private static readonly string[] Words = ["pear", "fig", "Plum", "kiwi", "fig", "plum", "apple", "", "date"];

    [Theory]
    [InlineData(-1)]
    [InlineData(0)]
    [InlineData(3)]
    [InlineData(20)]
    public void Skip_and_Take_cut_lists_and_other_sequences_alike(int count)
    {
        foreach (var source in new[] { Words, Words.Where(_ => true) })
        {
            Assert.Equal(Enumerable.Skip(Words, count), source.Skip(count));
            Assert.Equal(Enumerable.Take(Words, count), source.Take(count));
        }
    }

    [Fact]
    public void Take_reads_no_further_item_and_can_be_read_again()
    {
        var read = 0;
        var two = Words.Select(_ => ++read).Take(2);
        Assert.Equal([1, 2], two.ToList());
        Assert.Equal([3, 4], two.ToList());
    }

    [Fact]
    public void Union_Reverse_DefaultIfEmpty_and_GroupBy_have_the_same_results()
    {
        var ignoringCase = StringComparer.OrdinalIgnoreCase;
        Assert.Equal(Enumerable.Union(Words, ["FIG", "lime"], ignoringCase), Words.Union(["FIG", "lime"], ignoringCase));
        Assert.Equal(Enumerable.Reverse(Words), Words.Reverse());
        Assert.Equal(Words, Words.DefaultIfEmpty("none"));
        Assert.Equal(["none"], Words.Take(0).DefaultIfEmpty("none"));
        Assert.Equal(
            Enumerable.GroupBy(Words, word => word, word => word.Length, ignoringCase).Select(group => (group.Key, group.Sum())),
            Words.GroupBy(word => word, word => word.Length, ignoringCase).Select(group => (group.Key, group.Sum())));
    }

    [Fact]
    public void A_lookup_has_a_group_for_null_and_keeps_keys_with_the_same_hash_apart()
    {
        var sameHash = new SameHash();
        var (expected, actual) = (Enumerable.ToLookup(Words, First, sameHash), Words.ToLookup(First, sameHash));

        Assert.Equal(expected.Select(group => (group.Key, string.Join(' ', group))), actual.Select(g => (g.Key, string.Join(' ', g))));
        Assert.Equal((expected.Count, true, false), (actual.Count, actual.Contains(null), actual.Contains("z")));
        Assert.Equal(["pear", "plum"], actual["p"]);
        Assert.Empty(actual["z"]);

        static string? First(string word) => word.Length == 0 ? null : word[..1];
    }

    [Fact]
    public void A_reader_that_stops_early_disposes_every_source_that_was_begun()
    {
        var ended = 0;
        Assert.Equal(
            1, Source().SelectMany(_ => Source()).Where(_ => true).Concat(Source()).Distinct().OfType<int>().Select(n => n).First());
        Assert.Equal(2, ended);

        IEnumerable<int> Source()
        {
            try
            {
                yield return 1;
                yield return 2;
            }
            finally
            {
                ended++;
            }
        }
    }

    [Fact]
    public void An_order_is_stable_in_both_directions()
    {
        var ignoringCase = StringComparer.OrdinalIgnoreCase;
        Assert.Equal(Enumerable.Order(Words, ignoringCase), Words.Order(ignoringCase));
        Assert.Equal(Enumerable.OrderBy(Words, word => word.Length), Words.OrderBy(word => word.Length));
        Assert.Equal(Enumerable.OrderByDescending(Words, word => word.Length), Words.OrderByDescending(word => word.Length));
        Assert.Equal(
            Enumerable.ThenByDescending(Enumerable.OrderBy(Words, word => word.Length), word => word, ignoringCase),
            Words.OrderBy(word => word.Length).ThenByDescending(word => word, ignoringCase));
        Assert.Equal(
            Enumerable.ThenBy(Enumerable.OrderByDescending(Words, word => word.Length), word => word, ignoringCase),
            Words.OrderByDescending(word => word.Length).ThenBy(word => word, ignoringCase));
    }

    [Fact]
    public void The_first_of_many_items_costs_no_sort()
    {
        const int Count = 10_000;
        var comparisons = 0;
        var counting = new ComparisonBy<int>((a, b) => (++comparisons, a.CompareTo(b)).Item2);
        using var ordered = Enumerable.Range(0, Count).Select(number => number * 7919 % Count).Order(counting).GetEnumerator();
        Assert.True(ordered.MoveNext());
        Assert.Equal(0, ordered.Current);
        Assert.InRange(comparisons, Count - 1, 3 * Count);
    }

    [Fact]
    public void Distinct_and_GroupBy_keep_the_order_of_first_appearance()
    {
        var ignoringCase = StringComparer.OrdinalIgnoreCase;
        Assert.Equal(Enumerable.Distinct(Words, ignoringCase), Words.Distinct(ignoringCase));
        Assert.Equal(Enumerable.GroupBy(Words, word => word.Length), Words.GroupBy(word => word.Length));
    }

    [Fact]
    public void A_copy_does_not_share_its_source()
    {
        var immutable = Words.ToImmutableArray();
        foreach (var copy in new[] { immutable.ToArray(), Words.ToArray(), Words.Skip(1).Prepend(Words[0]).ToArray() })
        {
            Assert.Equal(Words, copy);
            copy[0] = "changed";
        }

        Assert.Equal(("pear", "pear"), (Words[0], immutable[0]));
    }

    private sealed class SameHash : IEqualityComparer<string?>
    {
        public bool Equals(string? x, string? y) => x == y;

        public int GetHashCode(string? obj) => 0;
    }
}
