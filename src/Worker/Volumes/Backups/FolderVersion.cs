using System.Text;
using Orchestrator.Linux;

namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>
/// Carries the version of a volume's project files through a snapshot, which lacks the attributes of the top folder. A restored volume gets
/// another attribute than a deployed one: its files are still identified one by one.
/// </summary>
public static class FolderVersion
{
    public const string ImageAttribute = "trusted.orch.files";
    public const string UnfinishedAttribute = "trusted.orch.unfinished";
    public const string RestoredAttribute = "trusted.orch.restored";

    /// <summary>The image that the volume has in full; null also while an update has changed only some files.</summary>
    public static string? ReadComplete(string top) =>
        ExtendedAttributes.Get(top, UnfinishedAttribute) is not [(byte)'1'] && ExtendedAttributes.Get(top, ImageAttribute) is [_, ..] image
            ? Encoding.UTF8.GetString(image)
            : null;

    /// <param name="image">Null if the snapshot names none.</param>
    public static void WriteRestored(string top, string? image)
    {
        using var directory = FileOps.OpenDirectory(top);
        ExtendedAttributes.SetIfSupported(directory, ".", RestoredAttribute, Encoding.UTF8.GetBytes(image ?? ""));
    }
}
