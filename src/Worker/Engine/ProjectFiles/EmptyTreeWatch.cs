using Orchestrator.Linux;

namespace Orchestrator.Worker.Engine.ProjectFiles;

/// <summary>
/// Watches a volume that has only directories. Its first write needs a new entry, and the kernel reports each of those. That does not hold
/// for a volume with files: inotify misses a write through a mapping, and one through a hard link in another directory.
/// </summary>
internal static class EmptyTreeWatch
{
    /// <summary>Each directory takes one of the user's watches, which the containers need too.</summary>
    private const int MaxDirectories = 32;

    /// <summary>Null if the volume has a file or too many directories.</summary>
    /// <exception cref="IOException">The volume cannot be read, or the kernel refuses a watch.</exception>
    internal static DirectorySubscription? Begin(DirectoryWatch directories, string top)
    {
        var (subscription, isComplete) = (new DirectorySubscription(directories), false);
        try
        {
            // A deleted directory reports nothing while a container mounts it, but its parent does.
            subscription.Add(Path.GetDirectoryName(top)!, DirectoryEvents.Entries);
            isComplete = TryAddAll(subscription, new(top));
            return isComplete ? subscription : null;
        }
        finally
        {
            if (!isComplete)
                subscription.Dispose();
        }
    }

    /// <summary>The walk lists a directory after it has returned that directory, so each entry is either listed or reported.</summary>
    private static bool TryAddAll(DirectorySubscription subscription, FolderTree volume)
    {
        foreach (var (index, entry) in volume.Walk("").Index())
        {
            using var directory = index < MaxDirectories ? volume.OpenDirectory(entry.Name) : null;
            if (directory is null)
                return false;
            subscription.Add(FileOps.PathOf(directory), DirectoryEvents.Entries);
        }

        return true;
    }
}
