using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Globalization;

namespace Orchestrator.Tests.Histories;

/// <summary>Runs many histories with one driver, and fails with those that break an invariant. README.md has its variables.</summary>
internal sealed class HistorySearch(Func<int, Task<IStackDriver>> start)
{
    /// <param name="seeds">The variables can name others.</param>
    internal Task CheckSeedsAsync(IReadOnlyList<ulong> seeds)
    {
        if (Environment.GetEnvironmentVariable("ORCH_HISTORY") is { } texts)
            return CheckAllAsync([.. texts.Split(';').Select(text => (text, Steps.Parse(text)))]);
        var first = ReadNumber("ORCH_HISTORY_SEED", seeds[0]);
        var chosen = Enumerable.Range(0, ReadNumber("ORCH_HISTORY_COUNT", seeds.Count)).Select(offset => first + (ulong)offset);
        return CheckAllAsync([.. chosen.Select(seed => ($"seed {seed}", HistoryGenerator.Generate(seed)))]);
    }

    internal Task CheckRegressionsAsync() => CheckAllAsync(
    [
        .. File.ReadLines(Checkout.At("tests/support/Histories/regressions.txt")).Where(line => line is [not '#', ..])
            .Select(text => (text, Steps.Parse(text))),
    ]);

    private async Task CheckAllAsync(List<(string Name, ImmutableArray<Step> Steps)> histories)
    {
        var output = TestContext.Current.TestOutputHelper!;
        ConcurrentQueue<string> problems = [];
        var options = new ParallelOptions { MaxDegreeOfParallelism = ReadNumber("ORCH_TEST_THREADS", Environment.ProcessorCount) };
        await Parallel.ForEachAsync(histories, options, async (history, _) =>
        {
            if (await RunAsync(history.Steps) is not { } failure)
                return;
            output.WriteLine($"history {history.Name}: {failure}");
            if (ReadNumber("ORCH_HISTORY_SHRINK", 1) != 0)
            {
                failure = await Shrinker.ShrinkAsync(failure, RunAsync);
                output.WriteLine($"history {history.Name}, shrunk: {failure}");
            }

            var replay = $"replay it with ORCH_HISTORY='{string.Join(' ', failure.History)}'";
            problems.Enqueue($"{history.Name}: {failure}\n{replay}\n{failure.Transcript}");
        });
        output.WriteLine($"{histories.Count} histories, {problems.Count} with a violation");
        Assert.True(problems.IsEmpty, string.Join("\n\n", problems));
    }

    private Task<Failure?> RunAsync(ImmutableArray<Step> history) => HistoryRun.RunAsync(history, start);

    private static T ReadNumber<T>(string variable, T otherwise) where T : IParsable<T> =>
        Environment.GetEnvironmentVariable(variable) is { Length: > 0 } text ? T.Parse(text, CultureInfo.InvariantCulture) : otherwise;
}
