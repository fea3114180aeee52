using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;

namespace Orchestrator.Runtime.Disks;

/// <summary>
/// Replaces a JSON file atomically, durably, and without free space: the new text overwrites a spare file, and the two files exchange
/// their names. No block is freed, because the program that has filled the disk would take it. So the text is padded with spaces.
/// </summary>
public static class RecordFile
{
    /// <summary>A record can grow by so much while the disk is full.</summary>
    private const int GrowthBytes = 2048;

    /// <summary>Calls for one file must not overlap.</summary>
    /// <param name="spare">In the same folder. It stays, and its content means nothing.</param>
    public static void Replace(string path, string spare, ReadOnlySpan<byte> json)
    {
        using (var file = Open(spare))
        {
            // A file system with copy-on-write cannot overwrite, but may keep a short text in its metadata.
            if (!TryWrite(file, Pad(json, RandomAccess.GetLength(file)), offset: 0))
            {
                FileBlocks.SetLength(file, 0);
                FileBlocks.Write(file, json, 0);
            }

            FileOps.Sync(file, spare);
        }

        Swap(spare, path);
        FileOps.SyncDirectory(Path.GetDirectoryName(path)!);
        Extend(spare, json.Length + GrowthBytes);
    }

    private static SafeFileHandle Open(string path) => File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite);

    private static byte[] Pad(ReadOnlySpan<byte> json, long length)
    {
        var padded = new byte[Math.Max(json.Length, length)];
        padded.AsSpan().Fill((byte)' ');
        json.CopyTo(padded);
        return padded;
    }

    private static bool IsLackOfSpace(IOException e) => ((e as LinuxException)?.Errno ?? e.HResult) is Errno.ENOSPC or Errno.EDQUOT;

    /// <summary>False: the disk is full.</summary>
    private static bool TryWrite(SafeFileHandle file, ReadOnlySpan<byte> bytes, long offset)
    {
        try
        {
            FileBlocks.Write(file, bytes, offset);
            return true;
        }
        catch (IOException e) when (IsLackOfSpace(e))
        {
            return false;
        }
    }

    private static void Swap(string spare, string path)
    {
        try
        {
            Inodes.Exchange(spare, path);
        }
        catch (LinuxException e) when (e.Errno is Errno.ENOENT or Errno.EINVAL)
        {
            FileOps.Rename(spare, path); // it is the first record, or the file system cannot exchange
        }
    }

    private static void Extend(string spare, long length)
    {
        try
        {
            using var file = Open(spare);
            var end = RandomAccess.GetLength(file);
            if (end < length)
                FileBlocks.Write(file, Pad([], length - end), end);
        }
        catch (IOException e) when (IsLackOfSpace(e))
        {
            // The record is stored. The next replacement extends the spare file, or fails if its record does not fit.
        }
    }
}
