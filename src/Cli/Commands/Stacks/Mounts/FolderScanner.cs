using System.Text;
using Orchestrator.Cli.Commands.Images;
using Orchestrator.Cli.Local;
using Orchestrator.Cli.Output;
using Orchestrator.Files;
using Orchestrator.Files.Archives;
using Orchestrator.Shared.Model.Paths;

namespace Orchestrator.Cli.Commands.Stacks.Mounts;

/// <summary>An entry of the next manifest that the client's machine has.</summary>
/// <param name="File">Null for a directory that only exists to be mounted on.</param>
internal sealed record ScannedFile(FileEntry Entry, ContextFile? File);

/// <summary>Reads one path on the client's machine, and compares it with the files that the cluster has of it.</summary>
/// <param name="deployed">Null for the first deploy, which reads no file before it sends it.</param>
internal sealed class FolderScanner(ProjectFolder project, Folder folder, FileManifest? deployed)
{
    private readonly Dictionary<string, FileEntry> before = (deployed ?? new()).ByName();
    private readonly Dictionary<string, ScannedFile> found = new(StringComparer.Ordinal);
    private readonly HashSet<string> skipped = new(StringComparer.Ordinal);
    private GitIndex index = GitIndex.Empty;
    private GitStatus git = GitStatus.None;
    private long bytes;

    internal IReadOnlyDictionary<string, ScannedFile> Found => found;

    /// <summary>The path has files that its volume does not get, because the volume has had its first ones.</summary>
    internal bool HoldsBack => folder.Path.IsFile ? skipped.Count > 0 : skipped.Count > 0 && before[""].Origin == FileOrigin.Ignored;

    /// <exception cref="IOException">A file cannot be read or sent, or the path is too large.</exception>
    internal FileManifest Scan(CancellationToken stop)
    {
        var kind = project.KindOf(folder.Path.Place);
        if (kind is not null)
            ScanPath(project.Locate(folder.Path.Place), stop);
        foreach (var name in folder.Excluded.Append(""))
            AddDirectory(name, name.Length == 0 && kind is null && folder.Volume is not null ? FileOrigin.Ignored : FileOrigin.Project);
        return ManifestMergePlan.Plan(deployed, found.Values.Select(file => file.Entry), skipped);
    }

    private static bool IsValidUnicode(string name) => !name.EnumerateRunes().Contains(Rune.ReplacementChar);

    private void ScanPath(string path, CancellationToken stop)
    {
        (index, git) = project.ReadGit(path, folder.Path.IsFile);
        if (folder.Path.IsFile)
            Visit(path, folder.Path.FileName, isInIgnored: false, stop);
        else
            Visit(path, "", isInIgnored: folder.Volume is not null && deployed is null && !project.Files.ListNames(path).Any(), stop);
    }

    private void AddDirectory(string name, FileOrigin origin)
    {
        var entry = before.GetValueOrDefault(name) ?? new(name, FileEntryKind.Directory) { Mode = FileModes.Executable, Origin = origin };
        if (found.TryAdd(name, new(entry, null)) && name.Length > 0)
            AddDirectory(FileManifest.ParentOf(name), origin);
    }

    private void Visit(string path, string name, bool isInIgnored, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        if (project.Files.Find(path) is not { Kind: LocalFileKind.Regular or LocalFileKind.Directory or LocalFileKind.Symlink } status)
            return;
        var old = before.GetValueOrDefault(name);
        var isIgnored = isInIgnored || git.IsIgnored(name) || old?.Origin == FileOrigin.Ignored;
        var isOnlyOnce = isIgnored && (name.Length == 0 || !git.IsTracked(name));
        var isHeldBack = isOnlyOnce && folder.Volume is not null && deployed is not null;
        if (isHeldBack && name.Length > 0)
        {
            skipped.Add(name);
            return;
        }

        var file = new ContextFile(path, name, status, index.Find(name));
        found[name] = new(isHeldBack ? old! : Describe(file, FindOrigin(path, old, isOnlyOnce)), file);
        DemandLimits(file);
        if (status.Kind != LocalFileKind.Directory || folder.Excluded.Contains(name))
            return;
        foreach (var leaf in project.Files.ListNames(path).Where(leaf => leaf != ".git"))
            Visit(Path.Combine(path, leaf), name.Length == 0 ? leaf : $"{name}/{leaf}", isIgnored, stop);
    }

    private FileOrigin FindOrigin(string path, FileEntry? old, bool isOnlyOnce)
    {
        if (isOnlyOnce)
            return FileOrigin.Ignored;
        if (folder.Volume is null || old is { Origin: FileOrigin.Project })
            return FileOrigin.Project;
        return project.Files.FindOwner(path).Uid == project.Owner ? FileOrigin.Project : FileOrigin.Application;
    }

    private FileEntry Describe(ContextFile file, FileOrigin origin)
    {
        var (entry, content) = file.Open(project.Files, "");
        using (content)
        {
            var described = new FileEntry(file.Name, FileEntryKind.Directory) { Mode = entry.Mode, Origin = origin };
            return entry.Kind switch
            {
                TarKind.Symlink => described with { Kind = FileEntryKind.Link, Content = entry.LinkName },
                TarKind.Regular => described with
                {
                    Kind = FileEntryKind.File, Size = entry.Size,
                    Content = deployed is null ? null : ContentHash.Compute(content!),
                },
                _ => described,
            };
        }
    }

    private void DemandLimits(ContextFile file)
    {
        bytes += found[file.Name].Entry.Size;
        if (found.Count > FileManifest.MaxEntries || bytes > FileManifest.MaxBytes)
        {
            throw new IOException($"it has more than {FileManifest.MaxEntries} files or {Humanized.BinarySize(FileManifest.MaxBytes)}: "
                + "mount a named volume there, and fill that with \"orch volume cp\"");
        }

        if (!IsValidUnicode(file.Name) || Path.GetFileName(file.Name).StartsWith(Whiteouts.Prefix, StringComparison.Ordinal))
            throw new IOException($"the name of {file.Name} is not UTF-8, or begins with {Whiteouts.Prefix}: rename the file");
    }
}
