using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Globalization;
using Orchestrator.Tests.Histories.Site;

namespace Orchestrator.Tests.Histories;

/// <summary>Runs many histories with one driver, and fails with those that break an invariant. README.md has its variables.</summary>
internal sealed class HistorySearch(Func<int, Task<IStackDriver>> start)
{
    /// <param name="seeds">The variables can name others.</param>
    /// <param name="mix">Adds steps that no seed draws.</param>
    internal Task CheckSeedsAsync(IReadOnlyList<ulong> seeds, Func<ImmutableArray<Step>, ulong, ImmutableArray<Step>>? mix = null)
    {
        if (Environment.GetEnvironmentVariable("ORCH_HISTORY") is { } texts)
            return CheckAllAsync([.. texts.Split(';').Select(text => (text, Steps.Parse(text)))]);
        return CheckAllAsync([.. ChooseSeeds(seeds).Select(seed => ($"seed {seed}", Generate(seed)))]);

        ImmutableArray<Step> Generate(ulong seed) => mix?.Invoke(HistoryGenerator.Generate(seed), seed) ?? HistoryGenerator.Generate(seed);
    }

    /// <summary>The seeds, or those that the variables name.</summary>
    internal static IEnumerable<ulong> ChooseSeeds(IReadOnlyList<ulong> seeds)
    {
        var first = ReadNumber("ORCH_HISTORY_SEED", seeds[0]);
        return Enumerable.Range(0, ReadNumber("ORCH_HISTORY_COUNT", seeds.Count)).Select(offset => first + (ulong)offset);
    }

    internal static IEnumerable<string> ReadRegressions() =>
        File.ReadLines(Checkout.At("tests/support/Histories/regressions.txt")).Where(line => line is [not '#', ..]);

    internal Task CheckRegressionsAsync() => CheckAllAsync([.. ReadRegressions().Select(text => (text, Steps.Parse(text)))]);

    /// <summary>The history of each known fault must meet that fault, and break no invariant otherwise.</summary>
    internal async Task CheckKnownFaultsAsync()
    {
        var met = await CheckAllAsync([.. KnownFaults.All.Select(fault => (fault.History, Steps.Parse(fault.History)))]);
        var mended = KnownFaults.All.Where(fault => !met[fault].Contains(fault.History))
            .Select(fault => $"mended: {fault.Claim}. Remove it from KnownFaults.cs, and add to regressions.txt: {fault.History}")
            .ToList();
        Assert.True(mended.Count == 0, string.Join('\n', mended));
    }

    /// <summary>Returns the names of the histories that have met each known fault.</summary>
    private async Task<ILookup<KnownFault, string>> CheckAllAsync(List<(string Name, ImmutableArray<Step> Steps)> histories)
    {
        var output = TestContext.Current.TestOutputHelper!;
        ConcurrentQueue<string> problems = [];
        ConcurrentQueue<(KnownFault Fault, string History)> met = [];
        var options = new ParallelOptions { MaxDegreeOfParallelism = ReadNumber("ORCH_TEST_THREADS", Environment.ProcessorCount) };
        await Parallel.ForEachAsync(histories, options, async (history, _) =>
        {
            var site = CreateSiteModel();
            var failure = await HistoryRun.RunAsync(history.Steps, start, site);
            foreach (var fault in site.Met)
                met.Enqueue((fault, history.Name));
            if (failure is null)
                return;
            output.WriteLine($"history {history.Name}: {failure}");
            if (ReadNumber("ORCH_HISTORY_SHRINK", 1) != 0)
            {
                failure = await Shrinker.ShrinkAsync(failure, steps => HistoryRun.RunAsync(steps, start, CreateSiteModel()));
                output.WriteLine($"history {history.Name}, shrunk: {failure}");
            }

            var replay = $"replay it with ORCH_HISTORY='{string.Join(' ', failure.History)}'";
            problems.Enqueue($"{history.Name}: {failure}\n{replay}\n{failure.Transcript}");
        });
        var byFault = met.ToLookup(one => one.Fault, one => one.History);
        foreach (var names in byFault)
            output.WriteLine($"known fault in {names.Count()} histories, such as {names.First()}: {names.Key.Claim}");
        output.WriteLine($"{histories.Count} histories, {problems.Count} with a violation");
        Assert.True(problems.IsEmpty, string.Join("\n\n", problems));
        return byFault;
    }

    private static SiteModel CreateSiteModel() => new(ReadNumber("ORCH_HISTORY_KNOWN", 1) == 0 ? [] : KnownFaults.All);

    private static T ReadNumber<T>(string variable, T otherwise) where T : IParsable<T> =>
        Environment.GetEnvironmentVariable(variable) is { Length: > 0 } text ? T.Parse(text, CultureInfo.InvariantCulture) : otherwise;
}
