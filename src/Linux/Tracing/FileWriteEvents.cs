using System.Diagnostics;
using System.Globalization;
using System.Numerics;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux.Tracing;

/// <summary>
/// The kernel's reports of the writes of all processes to one ext4 or xfs file system. The events of different CPUs have no order. One
/// thread may <see cref="Wait"/> while another one uses the other members.
/// </summary>
/// <remarks>
/// A BPF program that returns 0 on a tracepoint hides its event from every reader. So events count as missing once a program for
/// tracepoints has been loaded, however briefly, or one that was loaded earlier is found attached.
/// </remarks>
public sealed partial class FileWriteEvents : IDisposable
{
    private const int PERF_RECORD_LOST = 2, PERF_RECORD_THROTTLE = 5, PERF_RECORD_SAMPLE = 9, PERF_RECORD_MMAP2 = 10;
    private const int PERF_RECORD_BPF_EVENT = 18, PERF_BPF_EVENT_PROG_LOAD = 1;
    private const nuint FS_IOC_GETFLAGS = 0x80086601;
    private const long FS_JOURNAL_DATA_FL = 0x4000, FS_EXTENT_FL = 0x80000, FS_DAX_FL = 0x2000000;
    private const int TotalRingBytes = 32 << 20, MinRingBytes = 1 << 20, MaxRingBytes = 4 << 20;

    private static readonly TimeSpan FilterCheckInterval = TimeSpan.FromMilliseconds(500);

    private readonly string cpus = OnlineCpus;
    private readonly Dictionary<int, WriteTracepoint> tracepoints;
    private readonly List<PerfRing> rings = [];
    private readonly Action<FileWrite> take;
    private readonly FileSystemMagic type;
    private readonly ulong device;
    private readonly Epoll ready;
    private TimeSpan filtersCheckedAt;
    private bool hasLost;

    /// <param name="folder">Any folder of the file system.</param>
    /// <param name="take">Called by <see cref="Drain"/>.</param>
    /// <exception cref="IOException">The kernel does not report writes there, or not to this process.</exception>
    public FileWriteEvents(string folder, Action<FileWrite> take)
    {
        using var directory = FileSystems.OpenDirectory(folder);
        (this.take, type, device) = (take, FileSystems.Magic(directory), Inodes.Status(directory).Device);
        tracepoints = WriteTracepoints.Choose(type, device, FileSystems.BlockBytes(directory)).ToDictionary(point => point.Point.Id);
        ReportsDirectEnd = tracepoints.Values.Any(point => point.Kind == WriteKind.DirectEnd);
        ready = new();
        try
        {
            OpenRings();
            if (rings[0].FindFiltered() is { } name)
                throw new IOException($"another program has attached a BPF program to the tracepoint {name}, which can hide its events");
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>CLOCK_MONOTONIC, with which the kernel stamps the events.</summary>
    public static TimeSpan Now => Stopwatch.GetElapsedTime(0);

    /// <summary>Older kernels have no <see cref="WriteKind.DirectEnd"/>.</summary>
    public bool ReportsDirectEnd { get; }

    private static string OnlineCpus =>
        KernelFile.ReadOrNull("/sys/devices/system/cpu/online") ?? throw new IOException("sysfs does not list the CPUs");

    /// <summary>Waits for the writer that holds a file's lock. ext4 takes that lock for a seek, and xfs for a read.</summary>
    public static void AwaitWriters(SafeFileHandle file)
    {
        const long beyondData = 1L << 62;
        FileBlocks.FindData(file, beyondData);
        FileBlocks.Read(file, stackalloc byte[1], beyondData);
    }

    /// <summary>False for a file whose flags send some writes past the tracepoints, such as one that ext3 has made.</summary>
    public bool Covers(SafeFileHandle file)
    {
        var flags = 0L;
        return ioctl(file, FS_IOC_GETFLAGS, ref flags) == 0 && (flags & (FS_JOURNAL_DATA_FL | FS_DAX_FL)) == 0
            && (type != FileSystemMagic.Ext4 || (flags & FS_EXTENT_FL) != 0);
    }

    /// <summary>False once a CPU has come or gone, and while a BPF program can hide events.</summary>
    public bool SeesAll() => cpus == OnlineCpus && rings.TrueForAll(ring => ring.IsRunning()) && rings[0].FindFiltered() is null;

    /// <summary>Blocks until <see cref="Drain"/> is due, or until <see cref="Wake"/>.</summary>
    public void Wait() => ready.Wait(stackalloc ulong[64], FilterCheckInterval);

    public void Wake() => ready.Wake();

    /// <summary>Passes on every event from before the call. False: some event since the start may be missing.</summary>
    public bool Drain()
    {
        Action<ReadOnlySpan<byte>> decode = Decode;
        foreach (var ring in rings)
        {
            if (!ring.Drain(decode))
                hasLost = true;
        }

        if (Now - filtersCheckedAt >= FilterCheckInterval)
            (filtersCheckedAt, hasLost) = (Now, hasLost || rings[0].FindFiltered() is not null);
        return !hasLost;
    }

    /// <summary>It is slow: the kernel waits for a grace period for each tracepoint.</summary>
    public void Dispose()
    {
        foreach (var ring in rings)
            ring.Dispose();
        ready.Dispose();
    }

    private void OpenRings()
    {
        var online = new List<int>();
        foreach (var range in cpus.Split(','))
        {
            var ends = Array.ConvertAll(range.Split('-'), number => int.Parse(number, CultureInfo.InvariantCulture));
            online.AddRange(Enumerable.Range(ends[0], ends[^1] - ends[0] + 1));
        }

        var size = Math.Clamp(TotalRingBytes / (int)BitOperations.RoundUpToPowerOf2((uint)online.Count), MinRingBytes, MaxRingBytes);
        foreach (var cpu in online)
        {
            rings.Add(PerfRing.ForWrites(cpu, size));
            ready.Add(rings[^1].Handle, 0);
            foreach (var point in tracepoints.Values)
                rings[^1].Add(point.Point, point.Filter);
            rings.Add(PerfRing.ForPrograms(cpu));
            ready.Add(rings[^1].Handle, 0);
        }
    }

    private void Decode(ReadOnlySpan<byte> record)
    {
        switch (MemoryMarshal.Read<int>(record))
        {
            case PERF_RECORD_SAMPLE: // the time, a length, and the tracepoint's record, which begins with its number
                var at = TimeSpan.FromTicks(MemoryMarshal.Read<long>(record[8..]) / TimeSpan.NanosecondsPerTick);
                take(tracepoints[MemoryMarshal.Read<ushort>(record[20..])].Read(record[20..], at));
                break;
            case PERF_RECORD_MMAP2 when WritableMappings.FromRecord(record, device) is { } inode:
                take(new(WriteKind.Mapped, inode, 0, long.MaxValue, Now));
                break;
            case PERF_RECORD_BPF_EVENT when MemoryMarshal.Read<ushort>(record[8..]) == PERF_BPF_EVENT_PROG_LOAD: // then flags and an id
                hasLost |= BpfProgram.FindType(MemoryMarshal.Read<uint>(record[12..])) is null or BpfProgram.TypeTracepoint;
                break;
            case PERF_RECORD_LOST or PERF_RECORD_THROTTLE:
                hasLost = true;
                break;
        }
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int ioctl(SafeFileHandle fd, nuint request, ref long flags);
}
