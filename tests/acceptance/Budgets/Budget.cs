using System.Globalization;

namespace Orchestrator.Tests.Acceptance.Budgets;

/// <summary>A line of <c>budgets.txt</c>.</summary>
internal sealed record Budget(string Name, long Limit)
{
    private const string Table = "tests/acceptance/Budgets/budgets.txt";
    private const int MinRounds = 10;
    private const int MaxRounds = 60;

    internal static Budget Named(string name)
    {
        var words = File.ReadLines(Checkout.At(Table)).Select(line => line.Split(' ', 3, StringSplitOptions.RemoveEmptyEntries))
            .Single(line => line.FirstOrDefault() == name);
        Assert.True(words.Length == 3, $"{Table}: {name} needs a limit and its reason");
        return new(name, long.Parse(words[1], NumberStyles.AllowThousands, CultureInfo.InvariantCulture));
    }

    private void Check(long measured)
    {
        var result = string.Create(CultureInfo.InvariantCulture, $"{Name}: measured {measured:N0}, budget {Limit:N0}");
        TestContext.Current.TestOutputHelper!.WriteLine(result);
        Assert.True(measured <= Limit, $"{result}. Remove the cause, or raise the budget in {Table} and give the reason there.");
        Assert.True(measured > Limit / 4, $"{result}. Lower the budget in {Table}, unless the measurement is broken.");
    }

    /// <summary>Checks the smallest of many measurements: timers and polls add to one on a busy machine, but creep adds to all.</summary>
    /// <param name="measure">Returns null for a round that does not count.</param>
    internal async Task CheckSmallestAsync(Func<Task<long?>> measure)
    {
        var smallest = long.MaxValue;
        for (var round = 0; round < (smallest <= Limit ? MinRounds : MaxRounds); round++)
            smallest = Math.Min(smallest, await measure() ?? long.MaxValue);
        Check(smallest);
    }
}
