using System.Collections.Immutable;
using Orchestrator.Tests.Acceptance.Histories;
using Orchestrator.Tests.Histories;
using Orchestrator.Tests.Histories.Model;
using Orchestrator.Tests.Histories.Site;

namespace Orchestrator.Tests.Acceptance.Oracle;

/// <summary>After each operation of a history, the containers see with today's program what they see with the last release.</summary>
public sealed class HistoryTests
{
    /// <summary>The seeds are fixed, because an accepted difference names its history.</summary>
    private static readonly Dictionary<string, ImmutableArray<Step>> Seeds =
        Enumerable.Range(1, 6).ToDictionary(seed => $"seed {seed}", seed => HistoryGenerator.Generate((ulong)seed));

    private static readonly Dictionary<string, ImmutableArray<Step>> Listed =
        HistorySearch.ReadRegressions().ToDictionary(text => text, Steps.Parse);

    internal static IEnumerable<string> Scenarios => Seeds.Keys.Concat(Listed.Keys);

    [Fact]
    public Task The_histories_of_seeds_run_as_with_the_last_release() => CheckAsync(Seeds);

    [Fact]
    public Task The_listed_histories_run_as_with_the_last_release() => CheckAsync(Listed);

    private static Task CheckAsync(Dictionary<string, ImmutableArray<Step>> histories) => Comparison.CheckAsync(
        histories.Keys,
        (comparison, names) => Parallel.ForEachAsync(names, async (name, _) =>
            await comparison.CompareAsync(name, Run(ReleasedBinary.Path, histories[name]), Run(OrchBinary.Path, histories[name]))));

    private static ScenarioRun Run(string program, ImmutableArray<Step> history) => report =>
    {
        LabStack? stack = null;
        return HistoryRun.RunAsync(
            history, async workers => stack = await LabStack.StartAsync(program, workers), new SiteModel(KnownFaults.All),
            result => report(TakeCheckpoint(stack!, result)));
    };

    /// <summary>Empties the stack's commands and transcript, so that each checkpoint has those of one step.</summary>
    private static Checkpoint TakeCheckpoint(LabStack stack, StepResult result)
    {
        var exitCodes = stack.Commands.Select((command, index) =>
            ($"command {index + 1}, {string.Join(' ', command.Line.Split(' ').Take(2))}", $"exit {command.ExitCode}"));
        var seen = exitCodes.Concat(result.Observations.SelectMany(Describe)).ToDictionary();
        var log = $"{stack.Transcript}{result.Violation?.Detail}\n";
        stack.Commands.Clear();
        stack.Transcript.Clear();
        return new($"step {result.Number} {result.Step}", seen, () => ProblemCodes.ReadAsync(stack.Observer))
        {
            Stop = result.Violation?.Symptom, Log = log,
        };
    }

    private static IEnumerable<(string Label, string Value)> Describe(Observation seen)
    {
        var entries = seen.Site?.Entries ?? FolderListing.Empty.Entries;
        (string Label, string Value)[] values =
        [
            ("RELEASE", $"{seen.Release}"), ("SECRET", $"{seen.Secret}"), ("image", $"{seen.Image}"),
            ("read-only", string.Join(' ', seen.ReadOnly.Order(StringComparer.Ordinal))), ("open file", $"{seen.Site?.OpenFile}"),
            .. seen.Files.Select(file => ($"file {file.Key}", file.Value)),
            .. entries.Select(entry => ($"owner and mode of {entry.Key}", $"{entry.Value.Owner} {entry.Value.Mode}")),
        ];
        return values.Select(value => ($"{seen.Service} {value.Label}", value.Value));
    }
}
