using Orchestrator.Linux;
using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Engine.Containers.Logs.Archive;

/// <summary>Writes the folders of a <see cref="TaskLogArchive"/>. Each folder gets its name when it is complete.</summary>
internal static class ArchiveFiles
{
    /// <summary>The kernel dates a file by a coarser clock than the shim dates a line.</summary>
    private static readonly TimeSpan ClockSlack = TimeSpan.FromSeconds(1);

    internal static string CreateServiceFolder(string root, ServiceId service)
    {
        Directory.CreateDirectory(root, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        return Directory.CreateDirectory(Path.Combine(root, service.Value)).FullName;
    }

    /// <summary>Gives the files of a container's log second names in the archive. Null: the log is empty.</summary>
    internal static TaskLog? Link(TaskLog log, string root)
    {
        var name = Path.GetFileName(log.Path);
        var files = Directory.Exists(log.Folder) ? new DirectoryInfo(log.Folder).GetFiles(name + "*") : [];
        if (Array.TrueForAll(files, file => file.Length == 0))
            return null;
        var written = new DateTimeOffset(files.Max(file => file.LastWriteTimeUtc.Ticks), TimeSpan.Zero);
        return Create(log with { To = written + ClockSlack }, root, newest =>
        {
            foreach (var file in files)
                LinkOrCopy(file.FullName, newest + file.Name[name.Length..]);
        });
    }

    /// <summary>Makes a second version of an archived log, with the whole lines among its last bytes.</summary>
    internal static TaskLog CopyEnd(TaskLog log, long bytes, string root) => Create(log, root, newest =>
    {
        var segments = LogFiles.OpenAll(log.Path);
        try
        {
            var first = segments.Count;
            while (first > 0 && bytes > 0)
                bytes -= segments[--first].Lines.Length;
            if (bytes < 0)
            {
                segments[first].Lines.Position = -bytes - 1;
                while (segments[first].Lines.ReadByte() is not ('\n' or -1))
                {
                }
            }

            using var copy = new FileStream(newest, FileMode.CreateNew, FileAccess.Write);
            foreach (var segment in segments.Skip(first))
                segment.Lines.CopyTo(copy);
            copy.Flush(flushToDisk: true); // the first version is deleted next
        }
        finally
        {
            segments.ForEach(LogFiles.Close);
        }
    });

    /// <param name="write">Gets the path of the log's newest file.</param>
    private static TaskLog Create(TaskLog log, string root, Action<string> write)
    {
        var unfinished = Path.Combine(CreateServiceFolder(root, log.Task.Service), $"{log.Task.Id}.new");
        var folder = Directory.CreateDirectory(unfinished);
        try
        {
            write(Path.Combine(unfinished, TaskLog.FileName));
            var archived = (log with { Bytes = TaskLog.SpaceFor(folder.GetFiles().Select(file => file.Length)) }).Under(root);
            Directory.Move(unfinished, archived.Folder);
            return archived;
        }
        catch
        {
            FileTree.Delete(unfinished);
            throw;
        }
    }

    private static void LinkOrCopy(string from, string to)
    {
        try
        {
            FileOps.MakeHardLink(from, to);
        }
        catch (LinuxException failure) when (failure.Errno == Errno.EXDEV)
        {
            File.Copy(from, to); // the containers have a file system of their own
        }
    }
}
