using FsCheck;
using FsCheck.Fluent;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Shared.Protocol;

public sealed class SortedListsTests
{
    private static readonly StringComparer Order = StringComparer.Ordinal;

    [Fact]
    public void Difference_and_union_equal_those_of_sets() => Prop.ForAll<byte[], byte[]>((first, second) =>
    {
        var (left, right) = (Sorted(first.Select(n => (int)n)), Sorted(second.Select(n => (int)n)));
        Assert.Equal(left.Except(right, Order), SortedLists.Except(left, right, Order));
        Assert.Equal(left.Union(right, Order).Order(Order), SortedLists.Union(left, right, Order));
    }).QuickCheckThrowOnFailure();

    [Fact]
    public void One_edit_of_a_long_list_needs_few_comparisons()
    {
        var (list, comparisons) = (Sorted(Enumerable.Range(0, 10_000)), 0);
        var counting = new ComparisonBy<string>((a, b) =>
        {
            comparisons++;
            return Order.Compare(a, b);
        });

        Assert.Equal(9_999, SortedLists.Except(list, ["07777"], counting).Count);
        Assert.Empty(SortedLists.Except(["07777"], list, counting));
        Assert.Equal(10_001, SortedLists.Union(list, ["07777a"], counting).Count);

        Assert.InRange(comparisons, 3, 90);
    }

    private static List<string> Sorted(IEnumerable<int> numbers) => [.. numbers.Distinct().Order().Select(n => $"{n:D5}")];
}
