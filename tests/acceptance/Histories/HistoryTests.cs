using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Globalization;

namespace Orchestrator.Tests.Acceptance.Histories;

/// <summary>Histories of a project's folder, judged by the bytes that its containers see. README.md describes the method.</summary>
public sealed class HistoryTests
{
    [Fact]
    public Task Random_histories_break_no_invariant_apart_from_the_known_faults()
    {
        var seeds = Enumerable.Range(ReadNumber("ORCH_HISTORY_SEED", 1), ReadNumber("ORCH_HISTORY_COUNT", 6));
        IEnumerable<(string Name, ImmutableArray<Step> Steps)> histories = Environment.GetEnvironmentVariable("ORCH_HISTORY") is { } texts
            ? texts.Split(';').Select(text => (text, Steps.Parse(text)))
            : seeds.Select(seed => ($"seed {seed}", HistoryGenerator.Generate((ulong)seed)));
        return CheckAllAsync(histories, history => CheckAsync(history.Name, history.Steps));
    }

    [Fact]
    public Task The_listed_histories_break_no_invariant() => CheckAllAsync(
        File.ReadLines(Checkout.At("tests/acceptance/Histories/regressions.txt")).Where(line => line is [not '#', ..]),
        async history => await HistoryRun.RunAsync(Steps.Parse(history)) is { } failure ? $"{failure}\n{failure.Transcript}" : null);

    [Fact]
    public Task Each_known_fault_still_occurs() => CheckAllAsync(KnownFault.All, async fault =>
        await HistoryRun.RunAsync(Steps.Parse(fault.Example)) switch
        {
            null => $"remove this from known-faults.txt: {fault.Description}",
            var failure when fault.Explains(failure) => null,
            var failure => $"expected {fault.Symptom}, but found {failure}\n{failure.Transcript}",
        });

    private static async Task<string?> CheckAsync(string name, ImmutableArray<Step> history)
    {
        var failure = await HistoryRun.RunAsync(history);
        var known = failure is null ? null : KnownFault.All.FirstOrDefault(fault => fault.Explains(failure));
        var output = TestContext.Current.TestOutputHelper!;
        output.WriteLine($"history {name}: {failure?.ToString() ?? "holds"}{(known is null ? "" : $" (known: {known.Description})")}");
        if (failure is null || known is not null)
            return null;
        if (ReadNumber("ORCH_HISTORY_SHRINK", 1) != 0)
        {
            failure = await Shrinker.ShrinkAsync(failure, HistoryRun.RunAsync);
            output.WriteLine($"history {name}, shrunk: {failure}");
        }

        return $"{name}: {failure}\nreplay it with ORCH_HISTORY='{string.Join(' ', failure.History)}'\n{failure.Transcript}";
    }

    /// <summary>A history waits most of the time, so several run at once.</summary>
    private static async Task CheckAllAsync<T>(IEnumerable<T> cases, Func<T, Task<string?>> check)
    {
        ConcurrentQueue<string?> problems = [];
        var options = new ParallelOptions { MaxDegreeOfParallelism = ReadNumber("ORCH_TEST_THREADS", Environment.ProcessorCount) };
        await Parallel.ForEachAsync(cases, options, async (one, _) => problems.Enqueue(await check(one)));
        Assert.True(problems.All(problem => problem is null), string.Join("\n\n", problems.OfType<string>()));
    }

    private static int ReadNumber(string variable, int otherwise) =>
        Environment.GetEnvironmentVariable(variable) is { Length: > 0 } text ? int.Parse(text, CultureInfo.InvariantCulture) : otherwise;
}
