using System.Globalization;
using System.IO.Compression;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Runtime.Logs;

/// <summary>
/// The files of one log: <c>x.log</c> is the current one, <c>x.log.1</c> the one before it, and so on. Older ones may be compressed.
/// </summary>
public sealed class LogRotation(LogTarget target, Action<Exception> failed) : IDisposable
{
    public const string Compressed = ".gz";
    private const string Unfinished = ".gz.part";
    private const int Chunk = 64 * 1024;

    private readonly Lock gate = new();
    private Task compressing = Task.CompletedTask;
    private bool closed;

    /// <summary>Opens the newest file for appending.</summary>
    public SafeFileHandle Open()
    {
        if (target.Compress)
            File.Delete(target.Path + Unfinished); // left by a process that died
        return Open(FileMode.OpenOrCreate);
    }

    /// <summary>Renames every file to the next number, deletes the oldest and starts a new one.</summary>
    public SafeFileHandle Rotate()
    {
        lock (gate)
        {
            foreach (var suffix in (ReadOnlySpan<string>)["", Compressed])
            {
                if (NameOf(target.Path, target.MaxFiles - 1) + suffix is var oldest && File.Exists(oldest))
                    Discard(oldest); // with one file only, the newest itself
            }
            for (var number = target.MaxFiles - 1; number > 0; number--)
            {
                foreach (var suffix in (ReadOnlySpan<string>)["", Compressed])
                {
                    var older = NameOf(target.Path, number - 1) + suffix;
                    if (File.Exists(older))
                        File.Move(older, NameOf(target.Path, number) + suffix, overwrite: true);
                }
            }
            var file = Open(FileMode.OpenOrCreate);
            if (target.Compress && target.MaxFiles > 1 && compressing.IsCompleted && !closed)
                compressing = Task.Run(CompressAll);
            return file;
        }
    }

    /// <summary>Starts a new file and keeps the current one, even in a log of one file. Call it only without older files.</summary>
    public SafeFileHandle Split()
    {
        lock (gate)
        {
            File.Move(target.Path, NameOf(target.Path, 1), overwrite: true);
            return Open(FileMode.OpenOrCreate);
        }
    }

    /// <summary>The size of all files but the newest.</summary>
    public long OlderBytes()
    {
        lock (gate)
            return Older().Sum(file => file.Length);
    }

    /// <summary>Deletes all files but the newest. They are emptied first, because a slow reader would keep their space.</summary>
    public void DropOlder()
    {
        lock (gate)
        {
            foreach (var older in Older())
            {
                File.OpenHandle(older.FullName, FileMode.Truncate, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete).Dispose();
                Discard(older.FullName);
            }
        }
    }

    /// <summary>Frees space on a full disk by deleting the oldest rotated file. False when there is only the newest file.</summary>
    public bool DropOldest()
    {
        lock (gate)
        {
            for (var number = target.MaxFiles - 1; number > 0; number--)
            {
                foreach (var suffix in (ReadOnlySpan<string>)["", Compressed])
                {
                    var oldest = NameOf(target.Path, number) + suffix;
                    if (!File.Exists(oldest))
                        continue;
                    Discard(oldest);
                    failed(new IOException($"{oldest} was removed to make room on a full disk"));
                    return true;
                }
            }
            return false;
        }
    }

    /// <summary>Stops the compression after the current chunk. The next rotation compresses the rest.</summary>
    public void Dispose()
    {
        lock (gate)
            closed = true;
        compressing.GetAwaiter().GetResult();
    }

    public static string NameOf(string path, int number) =>
        number == 0 ? path : string.Create(CultureInfo.InvariantCulture, $"{path}.{number}");

    /// <summary>Whether a file of the log has been deleted, so that the log no longer has its beginning.</summary>
    public static bool HasDiscarded(string path) => File.Exists(MarkerOf(path));

    private static string MarkerOf(string path) => Path.ChangeExtension(path, "rotated");

    /// <summary>The marker is written second, because a full disk has room for it only then.</summary>
    private void Discard(string file)
    {
        File.Delete(file);
        try
        {
            File.WriteAllBytes(MarkerOf(target.Path), []);
        }
        catch (IOException error)
        {
            failed(error);
        }
    }

    private List<FileInfo> Older() =>
    [
        .. new DirectoryInfo(Path.GetDirectoryName(target.Path)!).EnumerateFiles(Path.GetFileName(target.Path) + ".?*")
            .Where(file => file.Name.Length > Path.GetFileName(target.Path).Length
                && !file.Name.EndsWith(Unfinished, StringComparison.Ordinal)),
    ];

    private void CompressAll()
    {
        var part = target.Path + Unfinished;
        try
        {
            while (Next() is { } source)
            {
                using (source)
                {
                    if (!Write(source, part) || !Replace(source, part))
                    {
                        File.Delete(part);
                        return;
                    }
                }
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            failed(error);
            if (Directory.Exists(Path.GetDirectoryName(part)))
                File.Delete(part);
        }
    }

    private FileStream? Next()
    {
        lock (gate)
        {
            for (var number = 1; number < target.MaxFiles && !closed; number++)
            {
                if (File.Exists(NameOf(target.Path, number)))
                    return new FileStream(
                        NameOf(target.Path, number), FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
            }
            return null;
        }
    }

    private bool Write(FileStream source, string part)
    {
        using var output = new FileStream(part, FileMode.Create, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
        output.Write(LogIdentity.Member(source));
        using var gzip = new GZipStream(output, CompressionLevel.Optimal);
        var buffer = new byte[Chunk];
        while (source.Read(buffer) is > 0 and var count)
        {
            gzip.Write(buffer, 0, count);
            lock (gate)
            {
                if (closed)
                    return false;
            }
        }
        return true;
    }

    /// <summary>
    /// Replaces a file with its compressed form. The file may have been renamed or deleted by a rotation since it was opened; the kernel
    /// shows the current name of an open file.
    /// </summary>
    private bool Replace(FileStream source, string part)
    {
        lock (gate)
        {
            var name = new FileInfo($"/proc/self/fd/{source.SafeFileHandle.DangerousGetHandle()}").LinkTarget;
            if (closed || name is null)
                return false;
            if (!File.Exists(name))
            {
                File.Delete(part);
                return true;
            }
            File.Move(part, name + Compressed, overwrite: true);
            File.Delete(name);
            return true;
        }
    }

    private SafeFileHandle Open(FileMode mode) =>
        File.OpenHandle(target.Path, mode, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
}
