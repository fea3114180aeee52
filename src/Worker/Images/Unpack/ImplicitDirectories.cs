using System.Collections.Immutable;
using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Runtime.Archives;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Worker.Images.Unpack;

/// <summary>
/// Tracks the directories that a layer only implies. A layer with <c>tmp/a</c> but without <c>tmp/</c> must leave the mode and owner of
/// /tmp as they are. Overlayfs shows those of the topmost directory, and images with different bases share an unpacked layer. So a list
/// beside the layer names the directories that it only implies, and an image in which they would hide other attributes gets one more layer
/// that restores them.
/// </summary>
internal static class ImplicitDirectories
{
    /// <param name="diff">The unpacked layer.</param>
    internal static void Save(string diff, IReadOnlyCollection<string> implied)
    {
        if (implied.Count > 0)
            File.WriteAllBytes(ListOf(diff), FileNames.Bytes(string.Join('\0', implied)));
    }

    internal static bool Any(string diff) => File.Exists(ListOf(diff));

    /// <summary>The directories of the restoring layer, parents first; empty: the image needs none.</summary>
    /// <param name="diffs">The top layer first.</param>
    internal static List<TarEntry> Restoring(ImmutableArray<string> diffs)
    {
        var implied = diffs.SkipLast(1).Where(Any)
            .SelectMany(diff => FileNames.Read(File.ReadAllBytes(ListOf(diff))).Split('\0').Select(path => (Host: $"{diff}/{path}", path)))
            .ToDictionary(StringComparer.Ordinal);
        var (view, entries) = (new LayeredView(diffs), new SortedDictionary<string, TarEntry>(StringComparer.Ordinal));
        foreach (var path in implied.Values.Distinct(StringComparer.Ordinal))
        {
            if (view.FindLink(path) is not { Status: { Kind: FileKind.Directory } shown } folder
                || (Meant(folder) is var meant && (meant.Mode, meant.Uid, meant.Gid) == (shown.Permissions, shown.Uid, shown.Gid)))
                continue;
            for (var at = folder.Path; at.Length > 0 && !entries.ContainsKey(at); at = EntryPath.Split(at).Parent)
                entries[at] = Meant(view.FindLink(at)!);
        }

        return [.. entries.Values];

        TarEntry Meant(ViewNode folder)
        {
            var host = folder.Folders.FirstOrDefault(f => !implied.ContainsKey(f)) ?? folder.HostPath;
            return HostEntries.Describe(host, folder.Path, FileOps.Status(host)!.Value)!;
        }
    }

    private static string ListOf(string diff) => Path.Combine(Path.GetDirectoryName(diff)!, "implied");
}
