using System.Text;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Floating;

/// <summary>The stored part of a node's assignment, one address a line. It is read once, so a disk that fails delays no handover.</summary>
internal sealed class FloatingFile(string path)
{
    private const string Version2 = "vrrp-version=2";

    private string[]? lines;

    internal FloatingAssignment Read()
    {
        lines ??= File.Exists(path) ? File.ReadAllLines(path) : [];
        return new() { Addresses = [.. lines.Where(line => line != Version2)], UsesVersion2 = lines.Contains(Version2) };
    }

    /// <summary>Writes only a change.</summary>
    internal void Keep(FloatingAssignment assignment)
    {
        var namesVersion = assignment is { UsesVersion2: true, Addresses.Count: > 0 };
        string[] next = namesVersion ? [.. assignment.Addresses, Version2] : [.. assignment.Addresses];
        if (lines?.SequenceEqual(next, StringComparer.Ordinal) == true)
            return;
        if (next.Length == 0)
            File.Delete(path);
        else
            AtomicFile.Replace(path, Encoding.ASCII.GetBytes(string.Join('\n', next)));
        Linux.FileOps.SyncDirectory(Path.GetDirectoryName(path)!);
        lines = next;
    }

    /// <summary>The membership's folder is deleted when the node leaves.</summary>
    internal void Forget() => lines = null;
}
