using System.Collections.Immutable;
using System.Text.RegularExpressions;

namespace Orchestrator.Tests.Acceptance.Histories;

/// <summary>A paragraph of <c>known-faults.txt</c>, whose head describes the format.</summary>
internal sealed record KnownFault(string Description, string Symptom, string Needs, string Example)
{
    internal static ImmutableArray<KnownFault> All { get; } =
    [
        .. File.ReadLines(Checkout.At("tests/acceptance/Histories/known-faults.txt"))
            .Where(line => line is [not '#', ..]).Chunk(4)
            .Select(lines => new KnownFault(lines[0], Read(lines[1], "symptom"), Read(lines[2], "needs"), Read(lines[3], "example"))),
    ];

    internal bool Explains(Failure failure) => Matches(failure.Violation.Symptom, Symptom) && IsPossibleIn(failure.History);

    internal bool IsPossibleIn(ImmutableArray<Step> history)
    {
        var words = Needs.Split(' ');
        if (history.Any(step => words.Contains($"!{step}")))
            return false;
        var needed = new Queue<string>(words.Where(word => word[0] != '!'));
        foreach (var step in history)
        {
            if (needed.TryPeek(out var next) && Matches(step.Name, next))
                needed.Dequeue();
        }

        return needed.Count == 0;
    }

    private static bool Matches(string text, string pattern) => Regex.IsMatch(text, $"^({pattern})$", RegexOptions.ExplicitCapture);

    private static string Read(string line, string key) => line.Trim().Split(' ', 2) is [var found, var value] && found == key
        ? value.Trim()
        : throw new FormatException($"known-faults.txt: expected '{key}': {line}");
}
