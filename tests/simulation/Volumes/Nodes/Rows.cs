using Orchestrator.Worker.Volumes.Owned;

namespace Orchestrator.Tests.Simulation.Volumes.Nodes;

/// <summary>The only file of a simulated volume. It lists the numbers of its writes, each followed by a space.</summary>
internal static class Rows
{
    private const string Name = "rows";

    internal static string Read(string folder) => Path.Combine(folder, Name) is var file && File.Exists(file) ? File.ReadAllText(file) : "";

    internal static void Write(string folder, string rows) => File.WriteAllText(Path.Combine(folder, Name), rows);

    /// <summary>Changes a byte, but neither the length nor the set of writes.</summary>
    internal static void Damage(string folder) => Write(folder, $" {Read(folder)[..^1]}");

    /// <summary>The writes in all copies on a node's disk: in volumes, in kept copies and in received copies.</summary>
    internal static IEnumerable<(string Volume, string Write)> FindAll(string disk) =>
        from file in Directory.Exists(disk) ? Directory.GetFiles(disk, Name, SearchOption.AllDirectories) : []
        let folder = Path.GetRelativePath($"{disk}/volumes", file).Split('/').First(part => part != OwnedVolumeFolder.Parent)
        from row in File.ReadAllText(file).Split(' ', StringSplitOptions.RemoveEmptyEntries)
        select (folder.Split('.')[0], row);
}
