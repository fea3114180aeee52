using Microsoft.Win32.SafeHandles;
using Orchestrator.Files;
using Orchestrator.Linux;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Images.ProjectFiles;

namespace Orchestrator.Worker.Engine.ProjectFiles;

/// <summary>The files of a volume, which a container may change at any time. No link is followed.</summary>
internal sealed class FolderTree(string top)
{
    /// <summary>Null if the directory is missing, or if it or one above it is something else.</summary>
    internal SafeFileHandle? OpenDirectory(string name)
    {
        var directory = FileOps.OpenDirectory(top);
        foreach (var part in name.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            using var parent = directory;
            if (part == ".." || FileOps.Status(parent, part)?.Kind != FileKind.Directory)
                return null;
            directory = FileOps.OpenDirectory(parent, part);
        }

        return directory;
    }

    /// <summary>Null unless the entry is a regular file.</summary>
    internal SafeFileHandle? OpenParentOfFile(string name) =>
        Status(name)?.Kind == FileKind.Regular ? OpenDirectory(FileManifest.ParentOf(name)) : null;

    /// <summary>The name by which the entry's parent knows it.</summary>
    internal static string LeafOf(string name) => name.Length == 0 ? "." : Path.GetFileName(name);

    internal FileStatus? Status(string name)
    {
        using var parent = OpenDirectory(FileManifest.ParentOf(name));
        return parent is null ? null : FileOps.Status(parent, LeafOf(name));
    }

    /// <summary>Whether the entry is there with this content. A file of another size is not read.</summary>
    internal bool Has(FileEntry? entry)
    {
        using var parent = entry is null ? null : OpenDirectory(FileManifest.ParentOf(entry.Name));
        if (parent is null || FileOps.Status(parent, LeafOf(entry!.Name)) is not { } status || FileTreeLinker.KindOf(status) != entry.Kind)
            return false;
        return entry.Kind switch
        {
            FileEntryKind.Link => FileOps.ReadLink($"{FileOps.PathOf(parent)}/{LeafOf(entry.Name)}") == entry.Content,
            FileEntryKind.File => status.Size == entry.Size && Hash(parent, LeafOf(entry.Name)) == entry.Content,
            _ => true,
        };
    }

    /// <summary>The full names of a directory's entries; none if it is not a directory.</summary>
    internal List<string> List(string name)
    {
        using var directory = OpenDirectory(name);
        return directory is null ? [] : FileTree.Names(directory).ConvertAll(leaf => Path.Join(name, leaf));
    }

    /// <summary>The entry with this name and all below it, each directory before its content.</summary>
    internal IEnumerable<(string Name, FileStatus Status)> Walk(string name)
    {
        if (Status(name) is not { } first)
            yield break;
        yield return (name, first);
        for (var open = new Queue<string>([name]); open.TryDequeue(out var next);)
        {
            foreach (var entry in ListStatuses(next))
            {
                yield return entry;
                if (entry.Status.Kind == FileKind.Directory)
                    open.Enqueue(entry.Name);
            }
        }
    }

    internal IEnumerable<(string Name, FileStatus Status)> ListStatuses(string name)
    {
        using var directory = OpenDirectory(name);
        foreach (var leaf in directory is null ? [] : FileTree.Names(directory))
        {
            if (FileOps.Status(directory!, leaf) is { } status)
                yield return (Path.Join(name, leaf), status);
        }
    }

    /// <summary>A path that leads to the entry without a link, for as long as its parent is open.</summary>
    internal static string PathIn(SafeFileHandle parent, string name) => $"{FileOps.PathOf(parent)}/{LeafOf(name)}";

    internal static string Hash(SafeFileHandle parent, string leaf)
    {
        using var file = new FileStream(FileOps.OpenForReading(parent, leaf), FileAccess.Read, 0);
        return ContentHash.Compute(file);
    }
}
