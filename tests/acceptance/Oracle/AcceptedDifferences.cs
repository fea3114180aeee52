using Orchestrator.Tests.Acceptance.BesideCompose;

namespace Orchestrator.Tests.Acceptance.Oracle;

/// <summary>The lines of <c>differences.txt</c>. Each is one observation of one scenario, below what users gain from it.</summary>
internal sealed class AcceptedDifferences(IReadOnlyList<Section> sections)
{
    internal const string Folder = "tests/acceptance/Oracle", Separator = " | ";

    private const string FileName = $"{Folder}/differences.txt", Placeholder = "WHAT USERS GAIN";

    internal static AcceptedDifferences Read() => new([.. Section.Read(Checkout.At(FileName))]);

    /// <summary>The lines whose first fields are these.</summary>
    internal List<string> Find(params string[] fields) =>
    [
        .. sections.SelectMany(section => section.Lines)
            .Where(line => line.StartsWith(string.Join(Separator, fields) + Separator, StringComparison.Ordinal)),
    ];

    /// <summary>The errors that no run is needed for.</summary>
    internal IEnumerable<string> Check(IEnumerable<string> scenarios)
    {
        var incomplete = from section in sections
                         where string.IsNullOrWhiteSpace(section.Name) || section is { Name: Placeholder } or { Lines: [] }
                         select $"an entry needs a sentence that says what users gain, and differences:\n{section}";
        var unknown = sections.SelectMany(section => section.Lines).Except(scenarios.SelectMany(scenario => Find(scenario)));
        return incomplete.Concat(unknown.Select(line => $"this line names no scenario: {line}"));
    }

    /// <summary>The errors of one scenario's run, with the lines to add and to remove.</summary>
    internal IEnumerable<string> Judge(string scenario, IReadOnlyList<string> found)
    {
        if (found.Except(Find(scenario)).ToArray() is [_, ..] unlisted)
        {
            yield return $"""
                Today's program differs from the released one. Mend it, unless users gain from the difference. Then say what they gain, and
                add this to {FileName}:
                {new Section(Placeholder, [], unlisted)}
                """;
        }

        if (Find(scenario).Except(found).ToArray() is [_, ..] gone)
            yield return $"These differences are gone. Remove them from {FileName}:\n{string.Join('\n', gone)}";
    }
}
