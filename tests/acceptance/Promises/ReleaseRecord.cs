namespace Orchestrator.Tests.Acceptance.Promises;

/// <summary>
/// The outcomes of a release's files with its own program. A record leaves out the outcomes that an earlier release has recorded.
/// </summary>
internal sealed record ReleaseRecord(Version Version, string Commit, IReadOnlyList<(string Name, string Digest, Outcome Outcome)> Files)
{
    private static readonly string Folder = Checkout.At("tests/acceptance/Promises/Released");

    internal static List<ReleaseRecord> ReadAll() => [.. Directory.GetFiles(Folder).Select(Read).OrderBy(record => record.Version)];

    internal Task WriteAsync()
    {
        var earlier = ReadAll().Where(record => record.Version < Version).SelectMany(record => record.Files).ToLookup(file => file.Digest);
        var sections = from file in Files
                       let lines = file.Outcome.ToLines().ToList()
                       where !earlier[file.Digest].Any(known => known.Outcome.ToLines().SequenceEqual(lines, StringComparer.Ordinal))
                       select $"\n{file.Name} {file.Digest}\n{string.Join('\n', lines)}\n";
        return File.WriteAllTextAsync(Path.Combine(Folder, $"{Version}.txt"), $"{Commit}\n{string.Concat(sections)}");
    }

    private static ReleaseRecord Read(string path)
    {
        var sections = File.ReadAllText(path).TrimEnd('\n').Split("\n\n");
        var files = from section in sections.Skip(1)
                    let lines = section.Split('\n')
                    let title = lines[0].Split(' ')
                    select (title[0], title[1], Outcome.Parse(lines.Skip(1)));
        return new(Version.Parse(Path.GetFileNameWithoutExtension(path)), sections[0], [.. files]);
    }
}
