namespace Orchestrator.Tests.Simulation.Volumes.Nodes;

/// <summary>
/// Checks that a node deletes a write only while a living node has it. A node lives while its daemon runs. Any other disk holds nothing,
/// because it may never come back. So the living disks together lose no write, except when a node stops living.
/// </summary>
/// <remarks>It reads only the files, and knows nothing of the product's records or of its ways to delete.</remarks>
internal sealed class LivingDisks
{
    private readonly HashSet<string> disks = [];
    private HashSet<(string Volume, string Write)> expected = [];

    /// <summary>Call it before the daemon starts.</summary>
    internal void Add(string disk)
    {
        Check();
        disks.Add(disk);
        expected.UnionWith(Rows.FindAll(disk));
    }

    /// <summary>Call it before the daemon ends.</summary>
    internal void Remove(string disk)
    {
        Check();
        disks.Remove(disk);
        expected = Read();
    }

    internal void NoteWrite(string disk, string volume, int number)
    {
        if (disks.Contains(disk))
            expected.Add((volume, $"{number}"));
    }

    internal void Check()
    {
        var lost = expected.Except(Read()).CountBy(row => row.Volume).Select(volume => $"{volume.Value} writes of {volume.Key}");
        if (lost.Order(StringComparer.Ordinal).ToList() is [_, ..] counts)
            Assert.Fail($"a node has deleted {string.Join(" and ", counts)} that no living node has");
    }

    private HashSet<(string Volume, string Write)> Read() => [.. disks.SelectMany(Rows.FindAll)];
}
