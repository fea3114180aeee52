using Microsoft.Extensions.Logging;

namespace Orchestrator.Shared.Hosting;

/// <summary>
/// Moves unreadable records out of the way: half-written when the machine lost power, damaged, or written by another release. Such a record
/// costs the one object that it describes, never the daemon's start. It is not deleted, so an operator can repair it and put it back.
/// </summary>
/// <param name="directory"><see cref="FolderOf"/>; created when first needed.</param>
/// <param name="log">Names each record that was moved, and the reason.</param>
public sealed class CorruptRecordStore(string directory, ILogger log)
{
    /// <summary>The folder for unreadable records in a data root.</summary>
    public static string FolderOf(string dataRoot) => Path.Combine(dataRoot, "unreadable");

    /// <summary>Moves a record, a file or a directory, to the folder. False when it cannot be moved and stays where it is.</summary>
    /// <param name="what">The object that it describes: <c>container web (4f2a…)</c>.</param>
    public bool Move(string path, string what, string reason)
    {
        try
        {
            PrivateFiles.CreateDirectory(directory);
            var destination = UnusedPath(Path.Combine(directory, Path.GetFileName(Path.TrimEndingDirectorySeparator(path))));
            if (Directory.Exists(path))
                Directory.Move(path, destination);
            else
                File.Move(path, destination);
            log.CorruptRecordMoved(what, reason, destination);
            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            log.RecordStays(what, reason, path, failure.Message);
            log.Failures()?.FailRecovery(path, $"the daemon runs without the record of {what} at {path}, which it cannot read: {reason}");
            return false;
        }
    }

    private static string UnusedPath(string wanted)
    {
        var destination = wanted;
        for (var number = 2; Path.Exists(destination); number++)
            destination = $"{wanted}.{number}";
        return destination;
    }
}
