namespace Orchestrator.Tests.Acceptance.Promises;

/// <summary>The outcomes of the last release's files with its own program.</summary>
internal sealed record ReleaseRecord(string Commit, IReadOnlyList<(string Name, string Digest, Outcome Outcome)> Files)
{
    private static readonly string Path = Checkout.At("tests/acceptance/Promises/released.txt");

    internal static ReleaseRecord Read()
    {
        var sections = File.ReadAllText(Path).TrimEnd('\n').Split("\n\n");
        var files = from section in sections.Skip(1)
                    let lines = section.Split('\n')
                    let title = lines[0].Split(' ')
                    select (title[0], title[1], Outcome.Parse(lines.Skip(1)));
        return new(sections[0], [.. files]);
    }

    internal Task WriteAsync()
    {
        var sections = Files.Select(file => $"\n{file.Name} {file.Digest}\n{string.Join('\n', file.Outcome.ToLines())}\n");
        return File.WriteAllTextAsync(Path, $"{Commit}\n{string.Concat(sections)}");
    }
}
