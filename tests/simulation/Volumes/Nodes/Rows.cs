namespace Orchestrator.Tests.Simulation.Volumes.Nodes;

/// <summary>The only file of a simulated volume. It lists the numbers of its writes, each followed by a space.</summary>
internal static class Rows
{
    private const string Name = "rows";

    internal static string Read(string folder) => Path.Combine(folder, Name) is var file && File.Exists(file) ? File.ReadAllText(file) : "";

    internal static void Write(string folder, string rows) => File.WriteAllText(Path.Combine(folder, Name), rows);

    /// <summary>The writes in all copies of a volume below the folder.</summary>
    internal static IEnumerable<string> FindAll(string root, string volume) =>
        from file in Directory.EnumerateFiles(root, Name, SearchOption.AllDirectories)
        where file[root.Length..].Contains($"/{volume}", StringComparison.Ordinal)
        from row in File.ReadAllText(file).Split(' ', StringSplitOptions.RemoveEmptyEntries)
        select $"{volume} {row}";
}
