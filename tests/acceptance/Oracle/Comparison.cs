using System.Collections.Concurrent;
using System.IO.Enumeration;

namespace Orchestrator.Tests.Acceptance.Oracle;

/// <summary>Runs scenarios with the released program and with today's, step by step, and collects the differences that fail.</summary>
/// <param name="timeout">How long the states of the two labs may take to agree.</param>
internal sealed class Comparison(AcceptedDifferences accepted, TimeSpan timeout)
{
    private const string Absent = "none";

    private static readonly string[] Patterns =
        Environment.GetEnvironmentVariable("ORCH_ORACLE")?.Split(';', StringSplitOptions.RemoveEmptyEntries) ?? ["*"];

    private readonly ConcurrentQueue<string> errors = [];

    internal IReadOnlyCollection<string> Errors => errors;

    /// <summary>Compares those of the scenarios that <c>ORCH_ORACLE</c> chooses, and fails the test with all errors.</summary>
    internal static async Task CheckAsync(IEnumerable<string> scenarios, Func<Comparison, string[], Task> compare)
    {
        string[] chosen = [.. scenarios.Where(name => Patterns.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, name)))];
        Assert.SkipWhen(chosen is [], "ORCH_ORACLE chooses other scenarios");
        var comparison = new Comparison(AcceptedDifferences.Read(), TestTimeout.Default);
        await compare(comparison, chosen);
        const string Advice = "To run one scenario: ORCH_ORACLE='NAME' ./test acceptance oracle";
        Assert.True(comparison.errors.IsEmpty, string.Join("\n\n", comparison.errors.Append(Advice)));
    }

    internal async Task CompareAsync(string scenario, ScenarioRun released, ScenarioRun today)
    {
        List<string> found = [], lasting = [];
        await using var releasedRun = new SteppedRun(released);
        await using var todaysRun = new SteppedRun(today);
        while (await Task.WhenAll(releasedRun.AdvanceAsync(), todaysRun.AdvanceAsync()) is [{ } then, { } now])
        {
            var prefix = string.Join(AcceptedDifferences.Separator, scenario, now.Step, "");
            var differences = CompareSeen(then, now);
            if (now.Stop is not null)
                errors.Enqueue($"{prefix}does not come to its end with today's program: {now.Stop}\n{now.Log}");
            if ((then.Stop ?? now.Stop) is null)
            {
                var expected = accepted.Find(scenario, now.Step).Select(line => line[prefix.Length..]).Except(differences);
                var states = await CompareStatesAsync(then, now, [.. expected], lasting);
                differences.AddRange(states.Except(lasting));
                lasting = states;
            }

            found.AddRange(differences.Select(difference => prefix + difference));
            TestContext.Current.TestOutputHelper?.WriteLine(
                $"--- {prefix}{differences.Count} differences\n{Describe("released", then)}\n{Describe("today", now)}");
        }

        foreach (var error in accepted.Judge(scenario, found))
            errors.Enqueue(error);
    }

    /// <summary>An observation that a run lacks because it has stopped is no difference.</summary>
    private static List<string> CompareSeen(Checkpoint then, Checkpoint now)
    {
        if ((then.Stop ?? now.Stop) is null)
            return ListDifferences(then.Seen.Keys.Union(now.Seen.Keys), then.Seen, now.Seen);
        var differences = ListDifferences(then.Seen.Keys.Intersect(now.Seen.Keys), then.Seen, now.Seen);
        return now.Stop is null ? [.. differences, $"stop: {then.Stop} -> {Absent}"] : differences;
    }

    /// <summary>
    /// One lab may be faster than the other, so the states are read until they differ only as expected. A difference that has lasted
    /// since an earlier step is not waited for again.
    /// </summary>
    private async Task<List<string>> CompareStatesAsync(Checkpoint then, Checkpoint now, HashSet<string> expected, List<string> lasting)
    {
        var began = TimeProvider.System.GetTimestamp();
        return await Shell.EventuallyAsync(
            "a comparison of states", ReadAsync,
            found => expected.SetEquals(found.Except(lasting)) || TimeProvider.System.GetElapsedTime(began) >= timeout, TimeSpan.MaxValue);

        async Task<List<string>> ReadAsync()
        {
            var states = await Task.WhenAll(then.ReadState(), now.ReadState());
            return ListDifferences(states[0].Keys.Union(states[1].Keys), states[0], states[1]);
        }
    }

    private static List<string> ListDifferences(
        IEnumerable<string> labels, IReadOnlyDictionary<string, string> then, IReadOnlyDictionary<string, string> now) =>
    [
        .. from label in labels
           where then.GetValueOrDefault(label) != now.GetValueOrDefault(label)
           select $"{label}: {Show(then.GetValueOrDefault(label))} -> {Show(now.GetValueOrDefault(label))}",
    ];

    /// <summary>A line of <c>differences.txt</c> has no line break, and no space at its end.</summary>
    private static string Show(string? value) => value is "" ? "empty" : value?.ReplaceLineEndings(@"\n").TrimEnd() ?? Absent;

    private static string Describe(string side, Checkpoint checkpoint) =>
        $"{side}:\n{checkpoint.Log}{string.Concat(checkpoint.Seen.Select(seen => $"  {seen.Key}: {Show(seen.Value)}\n"))}";
}
