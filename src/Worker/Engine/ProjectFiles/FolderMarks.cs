using System.Globalization;
using System.Text;
using Orchestrator.Files;
using Orchestrator.Linux;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Worker.Engine.ProjectFiles;

/// <summary>
/// The extended attributes that say which files of a volume a deploy has sent. No container can read or change them. Moves and copies carry
/// all of them, and a backup only those of the files.
/// </summary>
internal static class FolderMarks
{
    private const string FillAttribute = "trusted.orch.filled";
    private const string FileAttribute = "trusted.orch.sent";
    private const string SettledAttribute = "trusted.orch.settled";

    /// <summary>The image whose files the volume has got last. Empty: it was filled from a node's path.</summary>
    internal static string? ReadImage(string top) => Read(top, FolderVersion.ImageAttribute);

    internal static void WriteImage(string top, string image) => Write(top, FolderVersion.ImageAttribute, image);

    /// <summary>The image that the volume had at its backup, or empty; null unless it is restored and has got no version since.</summary>
    internal static string? ReadRestoredImage(string top) => ReadImage(top) is null ? Read(top, FolderVersion.RestoredAttribute) : null;

    internal static bool IsUnfinished(string top) => Read(top, FolderVersion.UnfinishedAttribute) == "1";

    internal static void SetUnfinished(string top, bool isUnfinished)
    {
        Write(top, FolderVersion.UnfinishedAttribute, isUnfinished ? "1" : "0");
        FileOps.SyncDirectory(top);
    }

    /// <summary>Whether a task of the service has last started with this image, on a volume without a record.</summary>
    internal static bool HasStarted(string top, string service, string image) => Read(top, AttributeOf(service)) == ShortHash(image);

    internal static void WriteStart(string top, string service, string image) => Write(top, AttributeOf(service), ShortHash(image));

    /// <summary>The mark has a hash of the name, because a file that the application has renamed is no longer the project's.</summary>
    internal static void WriteSent(string path, FileEntry entry)
    {
        if (entry is { Kind: FileEntryKind.File, Origin: FileOrigin.Project })
            WriteEntry(path, FileAttribute, entry);
    }

    /// <summary>The file as it was sent, without its mode; null if it has no mark for this name.</summary>
    internal static FileEntry? ReadSent(string path, string name) => ReadEntry(path, FileAttribute, name);

    /// <summary>Marks a tracked file whose conflict the user has settled, before a rollback leaves the version that says so.</summary>
    internal static void WriteSettled(FolderTree volume, FileEntry? entry)
    {
        if (entry is not { Kind: FileEntryKind.File, Origin: FileOrigin.Application, Tracking: FileTracking.Tracked })
            return;
        using var parent = volume.OpenParentOfFile(entry.Name);
        if (parent is not null)
            WriteEntry(FolderTree.PathIn(parent, entry.Name), SettledAttribute, entry);
    }

    /// <summary>The file as it was settled, without its mode; null if it has no mark for this name.</summary>
    internal static FileEntry? ReadSettled(FolderTree volume, string name)
    {
        using var parent = volume.OpenParentOfFile(name);
        var entry = parent is null ? null : ReadEntry(FolderTree.PathIn(parent, name), SettledAttribute, name);
        return entry is null ? null : entry with { Origin = FileOrigin.Application };
    }

    /// <summary>Called when a container's image has filled the directory. No task has written those files.</summary>
    internal static void WriteFill(string top)
    {
        using var directory = FileOps.OpenDirectory(top);
        ExtendedAttributes.SetIfSupported(directory, ".", FillAttribute, Encoding.UTF8.GetBytes(Fingerprint(top, int.MaxValue)));
    }

    /// <summary>Whether the volume has exactly the files with which a container's image has filled it.</summary>
    internal static bool IsAsFilled(string top) => Read(top, FillAttribute) is { } mark
        && int.TryParse(mark.Split(' ')[0], CultureInfo.InvariantCulture, out var count) && mark == Fingerprint(top, count + 1);

    /// <summary>The number of files, and a sum over their names, sizes and times, so the order of a directory does not matter.</summary>
    private static string Fingerprint(string top, int maxFiles)
    {
        var (count, sum) = (0, 0UL);
        foreach (var (name, status) in new FolderTree(top).Walk("").Where(entry => entry.Status.Kind != FileKind.Directory).Take(maxFiles))
        {
            sum += Convert.ToUInt64(ShortHash($"{name} {status.Size} {status.ModifiedSeconds} {status.ModifiedNanoseconds}"), 16);
            count++;
        }

        return $"{count} {sum}";
    }

    private static void WriteEntry(string path, string attribute, FileEntry entry) =>
        Write(path, attribute, $"{ShortHash(entry.Name)} {(int)entry.Tracking} {entry.Size} {entry.Content}");

    private static FileEntry? ReadEntry(string path, string attribute, string name)
    {
        if (Read(path, attribute)?.Split(' ') is not [var hash, [>= '0' and <= '2' and var tracking], var size, var content])
            return null;
        return hash == ShortHash(name) && long.TryParse(size, CultureInfo.InvariantCulture, out var bytes)
            ? new(name, FileEntryKind.File) { Size = bytes, Content = content, Tracking = (FileTracking)(tracking - '0') }
            : null;
    }

    private static string AttributeOf(string service) => $"trusted.orch.started.{ShortHash(service)}";

    private static string ShortHash(string text)
    {
        var hash = new ContentHash();
        hash.Append(Encoding.UTF8.GetBytes(text));
        return hash.Finish()[..10];
    }

    private static string? Read(string path, string attribute) =>
        ExtendedAttributes.Get(path, attribute) is { } value ? Encoding.UTF8.GetString(value) : null;

    private static void Write(string path, string attribute, string text) =>
        ExtendedAttributes.Set(path, attribute, Encoding.UTF8.GetBytes(text));
}
