using System.Collections.Immutable;

namespace Orchestrator.Tests.Histories;

/// <summary>Removes steps from a failed history for as long as its symptom stays.</summary>
/// <remarks>A run takes seconds, so this tries a few dozen chosen histories where a library for property tests tries thousands.</remarks>
internal static class Shrinker
{
    /// <summary>Without any one step of the result, the symptom is gone.</summary>
    internal static async Task<Failure> ShrinkAsync(Failure failure, Func<ImmutableArray<Step>, Task<Failure?>> run)
    {
        HashSet<string> tried = [string.Join(' ', failure.History)];
        foreach (var topic in Enum.GetValues<Topics>().Where(topic => topic != Topics.None).OrderDescending())
            await TryAsync(failure.History.RemoveAll(step => step.Topics.HasFlag(topic)));

        for (Failure? before = null; before != failure;)
        {
            before = failure;

            // The history without its last step has passed already.
            for (var i = failure.History.Length - 2; i >= 0; i = Math.Min(i, failure.History.Length - 1) - 1)
                await TryAsync(failure.History.RemoveAt(i));
        }

        return failure;

        async Task TryAsync(ImmutableArray<Step> shorter)
        {
            var result = tried.Add(string.Join(' ', shorter)) ? await run(shorter) : null;
            if (result?.Violation.Symptom == failure.Violation.Symptom)
                failure = result;
        }
    }
}
