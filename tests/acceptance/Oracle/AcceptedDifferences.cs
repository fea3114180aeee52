using Orchestrator.Tests.Acceptance.BesideCompose;

namespace Orchestrator.Tests.Acceptance.Oracle;

/// <summary>The lines of <c>differences.txt</c>. Each is one observation of one scenario, below the harm that it removes.</summary>
internal sealed class AcceptedDifferences(IReadOnlyList<Section> sections)
{
    internal const string Folder = "tests/acceptance/Oracle", Separator = " | ";

    private const string FileName = $"{Folder}/differences.txt", Placeholder = "WHAT THE RELEASE DID TO ITS USER";

    private static readonly string[] Harms =
        ["harmed data", "stopped a healthy program", "reported something false", "broke what an earlier release did"];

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
        var harmless = from section in sections
                       where !Harms.Contains(section.Name) || section is not { Fields: [not ("" or Placeholder)], Lines: not [] }
                       select $"an entry needs a harm ({string.Join(", ", Harms)}), a sentence about it, and differences:\n{section}";
        var unknown = sections.SelectMany(section => section.Lines).Except(scenarios.SelectMany(scenario => Find(scenario)));
        return harmless.Concat(unknown.Select(line => $"this line names no scenario: {line}"));
    }

    /// <summary>The errors of one scenario's run, with the lines to add and to remove.</summary>
    internal IEnumerable<string> Judge(string scenario, IReadOnlyList<string> found)
    {
        if (found.Except(Find(scenario)).ToArray() is [_, ..] unlisted)
        {
            yield return $"""
                Today's program differs from the released one. Give the new behaviour a key or a flag. Only if the release has
                {string.Join(", or ", Harms)}, add this to {FileName}:
                {new Section("HARM", [Placeholder], unlisted)}
                """;
        }

        if (Find(scenario).Except(found).ToArray() is [_, ..] gone)
            yield return $"These differences are gone. Remove them from {FileName}:\n{string.Join('\n', gone)}";
    }
}
