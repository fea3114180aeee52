using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Runtime.Archives;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Engine.Containers.Files;

/// <summary>
/// Lists a part of a layered tree as tar entries, parents first. Further names of an inode become hard links to its first name.
/// </summary>
internal static class ViewEntries
{
    /// <param name="name">Its name in the archive; empty: it is the archive's root.</param>
    internal static IEnumerable<(TarEntry Entry, string HostPath)> From(ViewNode top, string name) => From(top, name, []);

    private static IEnumerable<(TarEntry, string)> From(ViewNode node, string name, Dictionary<(ulong, ulong), string> inodes)
    {
        if (HostEntries.Describe(node.HostPath, name, node.Status) is not { } entry)
            yield break;
        if (node.Status is { Links: > 1, Kind: not FileKind.Directory } && !inodes.TryAdd((node.Status.Device, node.Status.Inode), name))
        {
            yield return (entry with
            {
                Kind = TarKind.HardLink, LinkName = inodes[(node.Status.Device, node.Status.Inode)], Size = 0, Xattrs = TarEntry.NoXattrs,
            },
                node.HostPath);
            yield break;
        }

        yield return (entry, node.HostPath);
        if (node.Status.Kind != FileKind.Directory)
            yield break;
        foreach (var child in LayeredView.List(node))
        {
            if (LayeredView.Child(node, child) is not { } below)
                continue;
            foreach (var inner in From(below, name.Length == 0 ? child : $"{name}/{child}", inodes))
                yield return inner;
        }
    }
}
