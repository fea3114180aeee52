using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;

namespace Orchestrator.Linux.Tracing;

/// <summary>Finds the inodes of a device that processes have mapped shared and writable.</summary>
public static class WritableMappings
{
    private const uint PROT_WRITE = 2, MAP_SHARED = 1;

    /// <summary>A process may fork and end while the others are read, so the new ones are listed again.</summary>
    private const int Listings = 4;

    /// <summary>Reads the mappings of every process that this one may inspect, which includes all its containers.</summary>
    public static IReadOnlySet<ulong> List(ulong device)
    {
        var (inodes, seen) = (new HashSet<ulong>(), new HashSet<string>(StringComparer.Ordinal));
        for (var listing = 0; listing < Listings; listing++)
        {
            foreach (var pid in FileTree.Names("/proc").Where(name => char.IsAsciiDigit(name[0]) && seen.Add(name)))
            {
                foreach (var line in ReadMaps(pid).Split('\n'))
                {
                    if (FromLine(line, device) is { } inode)
                        inodes.Add(inode);
                }
            }
        }

        return inodes;
    }

    /// <summary>Takes a line of /proc/PID/maps.</summary>
    internal static ulong? FromLine(string line, ulong device)
    {
        if (line.Split(' ', 6, StringSplitOptions.TrimEntries) is not [_, [_, 'w', _, 's'], _, var numbers, var inode, var path])
            return null;
        var parts = Array.ConvertAll(numbers.Split(':'), part => Convert.ToUInt32(part, 16));
        return MayBeOn(device, parts[0], parts[1], path) ? ulong.Parse(inode, CultureInfo.InvariantCulture) : null;
    }

    /// <summary>Takes a PERF_RECORD_MMAP2, which mprotect(2) causes too.</summary>
    internal static ulong? FromRecord(ReadOnlySpan<byte> record, ulong device)
    {
        var words = MemoryMarshal.Cast<byte, uint>(record);
        var (major, minor, protection, flags) = (words[10], words[11], words[16], words[17]);
        return (protection & PROT_WRITE) != 0 && (flags & MAP_SHARED) != 0
            && MayBeOn(device, major, minor, Encoding.UTF8.GetString(record[72..].TrimEnd((byte)0)))
            ? MemoryMarshal.Read<ulong>(record[48..])
            : null;
    }

    /// <summary>An overlay shows its files' inodes on an anonymous device. So does shared memory, which its path gives away.</summary>
    private static bool MayBeOn(ulong device, uint major, uint minor, string path) =>
        device == (((ulong)major << 32) | minor)
        || (major == 0 && path.StartsWith('/') && !path.StartsWith("/dev/", StringComparison.Ordinal)
            && !path.EndsWith(" (deleted)", StringComparison.Ordinal));

    /// <summary>A process whose first thread has ended shows its mappings only in the others.</summary>
    private static string ReadMaps(string pid)
    {
        try
        {
            return Directory.EnumerateDirectories($"/proc/{pid}/task").Select(thread => KernelFile.ReadOrNull($"{thread}/maps"))
                .FirstOrDefault(maps => !string.IsNullOrEmpty(maps)) ?? "";
        }
        catch (Exception e) when (e is DirectoryNotFoundException or FileNotFoundException or UnauthorizedAccessException
            or IOException { HResult: Errno.ESRCH } or LinuxException { Errno: Errno.ESRCH or Errno.EACCES or Errno.EPERM })
        {
            return ""; // it has ended, or has more privileges than this process can give a container
        }
    }
}
