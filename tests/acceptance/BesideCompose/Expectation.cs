namespace Orchestrator.Tests.Acceptance.BesideCompose;

/// <summary>The results that orch must give in a case: Compose's, apart from the listed ones. A result is <c>LABEL: TEXT</c>.</summary>
internal sealed record Expectation(ComposeCase Case, Section? Recording, Section? Difference)
{
    internal static string DifferencesPath { get; } = $"{Section.Folder}/differences.txt";

    /// <summary>A project that Compose could not start, as for lack of a GPU, says nothing about orch.</summary>
    internal bool IsComparable => !Recorded.Contains("up 1: fails");

    internal string Kind => IsComparable ? Difference?.Fields[0] ?? "equal" : "not comparable";

    internal string[] Listed => Difference?.Lines ?? [];

    internal IEnumerable<string> Results => Recorded.Select(line => Array.Find(Listed, listed => Label(listed) == Label(line)) ?? line);

    private string[] Recorded => Recording?.Lines ?? [];

    /// <summary>Fails if the files are wrong for one of these cases.</summary>
    internal static Expectation[] Read(IEnumerable<ComposeCase> cases)
    {
        var recordings = Section.Read(ComposeRecorder.RecordingsPath).ToDictionary(section => section.Name);
        var differences = Section.Read(DifferencesPath).ToDictionary(section => section.Name);
        Expectation[] all =
            [.. cases.Select(one => new Expectation(one, recordings.GetValueOrDefault(one.Name), differences.GetValueOrDefault(one.Name)))];
        var problems = all.Select(one => one.CheckFiles()).OfType<string>().ToList();
        Assert.True(problems.Count == 0, string.Join('\n', problems));
        return all;
    }

    /// <summary>The problem of the recording or of the list's entry; null if both are valid.</summary>
    internal string? CheckFiles()
    {
        if (Recording?.Fields.FirstOrDefault() != Case.Digest)
        {
            return $"{Case.Name}: the recording is missing or stale. "
                + $"Run: ORCH_COMPOSE=record ORCH_COMPOSE_CASES={Case.Name} ./test acceptance beside-compose";
        }

        if (Difference is not (null or { Fields: ["intended" or "fault", not ("" or "REASON")], Lines: not [] }))
            return $"{Case.Name}: a difference needs \"intended\" or \"fault\", a reason, and orch's results";
        var needless = Listed.Except(Results.Except(Recorded)).FirstOrDefault();
        return needless is null ? null : $"{Case.Name}: the listed \"{needless}\" differs from no result of Compose";
    }

    /// <summary>The mismatch, with the entry that the list would need; null if the results are as expected.</summary>
    internal string? Compare(string[] actual)
    {
        if (actual.SequenceEqual(Results))
            return null;
        if (actual.SequenceEqual(Recorded))
            return $"{Case.Name} now equals Compose. Remove its entry from differences.txt.";
        var entry = new Section(Case.Name, Difference?.Fields ?? ["fault", "REASON"], [.. actual.Except(Recorded)]);
        return $"""
            {Case.Name} differs in a way that is not listed. Compose gave:
            {string.Join('\n', Recorded.Except(actual))}
            Mend orch, or make this its entry in differences.txt:
            {entry}
            """;
    }

    private static string Label(string result) => result.Split(':')[0];
}
